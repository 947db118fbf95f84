"""Give a report of format 1 the fields that only its messages contained, and the questions that it lacks."""

import hashlib
import re
from collections.abc import Iterator

from auditor.evidence.upgrade.facts import Json
from auditor.model.control import PEOPLE_CONTROL
from auditor.readers.text.yaml import TextError, parse

_EXCLUDED_BY = {"not selected": "select", "ignored": "ignore"}
_REQUIRES = re.compile(r"requires (.*)|no source answers it: (.*)|(.*) would answer")
_PEOPLE = re.compile(r"\d{1,3}(?= (?:person|people) )")


def _explain_skipped_controls(report: Json) -> None:
    for control in report["controls"].values():
        if control.get("missing") or control.get("excluded_by"):
            continue
        for aspect, reason in control.get("reason", {}).items():
            if match := _REQUIRES.fullmatch(reason):
                sources = next(filter(None, match.groups()), "another source")
                control.setdefault("missing", {})[aspect] = sources.split(" or ")
            for beginning, key in _EXCLUDED_BY.items():
                if reason.startswith(beginning):
                    control.setdefault("excluded_by", key)


def _count_people(report: Json) -> None:
    for result in (each for each in report.get("results", ()) if each["control"] == PEOPLE_CONTROL):
        for finding in result.get("findings", ()):
            if match := _PEOPLE.match(finding["message"]):
                finding.setdefault("people", int(match[0]))


def _read_offers(report: Json) -> None:
    """Set `offered` to the entries that an answer has as text to paste. A damaged text offers none."""
    for question in report.get("questions", ()):
        answers = (each for each in question.get("answers", ()) if each["type"] == "confirmation")
        if text := next(filter(None, (each.get("example") for each in answers)), ""):
            try:
                root = parse(text)[0]
                entries = (root.get("confirmations") or root).plain()
            except TextError:
                continue
            keys = ("question", "fingerprint", "bypass_actors")
            question["offered"] = [{key: entry[key] for key in keys if key in entry} for entry in entries]


def _add_questions(report: Json) -> None:
    """Add one question for each reason and assumption of a report from before 1.0.0. None can be confirmed."""
    if report.get("questions") or not report["tool"].get("version", "").startswith("0."):
        return
    questions: dict[str, Json] = {}
    for state, text, hint, index, service in _list_doubts(report):
        identity = f"recorded/{hashlib.sha256(text.encode('utf-8', 'replace')).hexdigest()[:8]}"
        answers = [{"type": "edit", "text": hint or "Run the audit again."}]
        question = questions.setdefault(
            text, {"id": identity, "state": state, "text": text, "answers": answers, "results": [], "services": []}
        )
        if index is not None and index not in question["results"][-1:]:
            question["results"].append(index)
        if service and service not in question["services"]:
            question["services"].append(service)
    report["questions"] = list(questions.values())


def _list_doubts(report: Json) -> Iterator[tuple[str, str, str, int | None, str]]:
    """Yield the state, text and hint of each doubt, with the index of its result and with its service."""
    for index, result in enumerate(report.get("results", ())):
        service = result["subject"] if result["control"] == PEOPLE_CONTROL else ""
        for reason in result.get("reasons", ()) if result["status"] == "unknown" else ():
            gap = {} if reason.get("gap") is None else report["gaps"][reason["gap"]]
            yield "open", gap.get("reason") or reason.get("text", ""), gap.get("hint", ""), index, service
    for name, service in report.get("services", {}).items():
        for paths in service.get("not_evaluated", ()):
            yield "assumed", f"There is no path to production through {paths}.", "", None, name
    for assumed in report.get("assumed", ()):
        yield "assumed", f"Assumed for {assumed['what']}: {assumed['value']}.", "", None, ""


def _add_services(report: Json) -> None:
    """Add the services to a table of 1.1.0, which had one for each repository."""
    if table := report.get("readiness"):
        table.setdefault("services", table["rows"])


STEPS = (_explain_skipped_controls, _count_people, _read_offers, _add_questions, _add_services)
