"""Convert the parts of a run or bundle of format 1 that are read without their report."""

import re

import msgspec

from auditor.evidence.upgrade.facts import Json
from auditor.evidence.upgrade.questions import SERVICE_STEPS
from auditor.model.control import STATUSES
from auditor.model.fact_names import KIND_NAMES, name_field, name_kind
from auditor.model.ids import resource_id
from auditor.model.run import Run
from auditor.version import parse_version
from auditor.words import capitalize

_SETTING = re.compile(
    r"(added to )?`((?:scope|changes|sources|controls)\.[\w.]+|fail_on|fail_for|allow_unknown|--control)`"
)
_CHANGED_FACT = re.compile(r"([A-Z][a-z ]+)( `[^`]+` (?:was |changed \())((?<=\()[a-z ]+)?")
"""The beginning of a cause with the internal names of a fact type and a field."""


def upgrade_causes(causes: list[Json]) -> list[Json]:
    """Return the causes of a run with the fields that only their texts contained, and without internal names."""
    return [cause | _find_edit(cause) | {"text": _name_fact(cause)} for cause in causes]


def _find_edit(cause: Json) -> Json:
    if cause["kind"] == "waiver" and cause["text"].endswith("was removed"):
        return {"edit": "removal"}
    if cause["kind"] in {"scope", "selection"} and (found := _SETTING.findall(cause["text"])):
        is_added, setting = found[-1]  # an entry before it can look like a setting
        return {"setting": setting, "edit": "addition"} if is_added else {"setting": setting}
    return {}


def _name_fact(cause: Json) -> str:
    text: str = cause["text"]
    match = _CHANGED_FACT.match(text) if cause["kind"] in {"file", "setting", "event"} else None
    if match is None:
        return text
    kind, field = (name.lower().replace(" ", "_") for name in (match[1], match[3] or ""))
    named = capitalize(name_kind(kind)) if kind in KIND_NAMES else match[1]
    return f"{named}{match[2]}{name_field(field)}{text[match.end() :]}"


def upgrade_member(name: str, data: bytes) -> bytes:
    """Return one member of a report, such as `services`, as JSON."""
    if name != "services":
        return data
    report = {name: msgspec.json.decode(data)}
    for step in SERVICE_STEPS:
        step(report)
    return msgspec.json.encode(report[name])


def combine_variants(data: bytes) -> bytes:
    """Return a list of results as JSON, with the most severe one for each resource instead of one for each variant."""
    results = msgspec.json.decode(data)
    if all(resource_id(result["subject"]) == result["subject"] for result in results):
        return data
    combined: dict[tuple[str, str, str], Json] = {}
    for result in sorted(results, key=lambda result: STATUSES.index(result["status"])):
        key = result["control"], result["aspect"], resource_id(result["subject"])
        first = combined.setdefault(key, result | {"subject": key[2], "findings": []})
        if first["status"] == result["status"]:
            first["findings"] += result.get("findings", ())
    return msgspec.json.encode(list(combined.values()))


def lacks_threshold(run: Run) -> bool:
    """Return whether bundles may already report each finding of a run as a deviation, also below `fail_on`."""
    return parse_version(run.tool.get("version", "")) < (1, 1, 0)


def mark_standard_changes(register: Json) -> None:
    """Set `cause` in each test for a ticket that passed because of a standard change."""
    for row in register["rows"]:
        test = row["tests"].get("requested")
        if test and test["status"] == "pass" and test["detail"].startswith("A standard change by"):
            test["cause"] = "standard"
