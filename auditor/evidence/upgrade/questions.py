"""Give the gaps, assumptions and uncertain findings of format 1 a code and values.

Format 1 derived the IDs and fingerprints of their questions from sentences. Each gap and assumption gets these as its
topic, so that the confirmations in a stored document still apply to it. `auditor upgrade` converts those in auditor.yaml.
"""

import hashlib
import re
from collections.abc import Iterator

from auditor.evidence.upgrade.facts import Json
from auditor.model.ids import container_finder, parent_of, resource_id
from auditor.model.record import group_by

RECORDED = "recorded"
"""The code of a gap or an assumption that only its sentence identifies."""

_CODES = {
    r"production job ([^#]+#.+)": "job.production",
    r"deployment in ([^#]+#.+)": "job.deployment",
    r"other stage in ([^#]+#.+)": "job.other-stage",
    r"other options in ([^#]+#.+)": "job.other-options",
    r"build in ([^#]+#.+)": "job.build",
    r"unlisted jobs of (.+)": "service.unlisted-jobs",
    r"other system that deploys (.+)": "service.other-system",
    r"effect of `(.+)`": "tool.effect",
    r"((?:scope|sources)\.[\w.]+)": "setting.missing",
}
"""Pattern for `what`, with the subject as its group -> code."""
_DECLARATION = re.compile(r"[^:{]+ this line[^:{]*: .+|\w+: [{\[].*")
_DERIVED = {"service", "bot_updates", "service_access", "account_group", "access_account", "two_factor_coverage"}
_VARIANT = re.compile(r" \([^()]*\)(?=$|[/#@|])")
_LINE = re.compile(r"(?<=\bline )\d+|(?<=\bcolumn )\d+|(?<=\bstep )\d+|(?<=[a-z]):\d+(?::\d+)?(?=$|[ ,;)]|\.(?!\w))")
_WORD = re.compile(r"[\w.@*][\w./@*-]*")

type _Cause = tuple[str, int, str]
"""Source or container, line and reason."""


def _remove_lines(text: str) -> str:
    return "`".join(part if number % 2 else _LINE.sub("", part) for number, part in enumerate(text.split("`")))


def _join_as_name(text: str) -> str:
    return "-".join(_WORD.findall(text)).strip(".")


def _upgrade_gaps(document: Json) -> None:
    for gap in document.get("gaps", ()):
        gap.update(code=RECORDED, values=[_remove_lines(gap["reason"])])
        if gap["reason"] == (document.get("world") or {}).get("unread"):
            gap["code"] = "earlier-evidence.unusable"
        if gap["reason"].startswith("Internal error"):
            gap["cause"] = "internal_error"
        if "`sources" in (hint := gap.get("hint", "")) or "GITHUB_TOKEN" in hint:
            gap["hint_type"] = "source"
        elif "auditor.yaml" in hint:
            gap["hint_type"] = "declaration"


def _give_gaps_topics(document: Json) -> None:
    """Give the gaps with one cause the same topic, unless they already have one with an ID."""
    gaps, topics = document.get("gaps", ()), list[tuple[list[Json], Json]]()
    for same in group_by(zip(gaps, _list_causes(document), strict=True), lambda pair: pair[1]).values():
        own = [gap["topic"] for gap, _ in same if gap.get("topic", {}).get("id")]
        others = [gap for gap, _ in same if not gap.get("topic", {}).get("id")]
        source = document["sources"].get(same[0][0].get("source"), {})
        if others and (own or source.get("kind") != "configuration"):  # a topic would make a mistake confirmable
            topics.append((others, dict(own[0]) if own else _build_topic(others)))
    built = (topic for _, topic in topics if topic.pop("is_built", False))
    for same_id in group_by(built, lambda topic: topic["id"]).values():
        is_ambiguous = len({topic["known"] for topic in same_id}) > 1
        for topic in same_id if is_ambiguous else ():
            topic["id"] += "/" + hashlib.sha256(topic["known"].encode("utf-8", "replace")).hexdigest()[:8]
    for others, topic in topics:
        for gap in others:
            gap["topic"] = topic


def _list_causes(document: Json) -> Iterator[_Cause]:
    """Yield the cause of each gap. A reason that ends with that of another gap in its container has the same cause."""
    gaps, find_container = document.get("gaps", ()), container_finder(document["containers"])

    def locate(gap: Json) -> _Cause:
        source = document["sources"].get(gap.get("source"), {})
        if source.get("kind") == "live" and not gap.get("line"):  # one error of a server for many requests
            return f"{source['collector']} {gap.get('hint', '')}", 0, gap["reason"]
        return gap.get("source") or find_container(gap["path"]), gap.get("line", 0), gap["reason"]

    by_text = {(find_container(gap["path"]), gap["reason"], gap.get("hint")): locate(gap) for gap in gaps}
    for gap in gaps:
        parts, container = gap["reason"].split(": "), find_container(gap["path"])
        endings = ((container, ": ".join(parts[start:]), gap.get("hint")) for start in range(len(parts) - 1, 0, -1))
        yield next((by_text[ending] for ending in endings if ending in by_text), locate(gap))


def _build_topic(gaps: list[Json]) -> Json:
    def rank(gap: Json) -> tuple[bool, int, str, str]:
        is_copy = gap["kind"].partition(".")[0] in _DERIVED or gap["kind"] == "job.production_credentials.same"
        return is_copy, len(gap["reason"]), gap["kind"], gap["path"]

    first, partial = min(gaps, key=rank), [gap["topic"] for gap in gaps if "topic" in gap]
    places = sorted({parent_of(gap["path"]) for gap in gaps if gap.get("origin", "file") != "file"})
    further = sorted({topic["known"] for topic in partial if topic.get("known")})
    return next((topic for topic in partial if topic.get("part_of")), {}) | {
        "id": f"{_VARIANT.sub('', resource_id(first['path']))}{'/' if '#' in first['path'] else '#'}{first['kind']}",
        "known": "\n".join([_remove_lines(first["reason"]), *(places if places[1:] else ()), *further]),
        "is_hidden": True,
        "is_built": True,
    }


def _upgrade_assumed(document: Json) -> None:
    for assumed in document.get("assumed", ()):
        what, topic = assumed["what"], assumed.get("topic")
        matches = ((code, match[1]) for pattern, code in _CODES.items() if (match := re.fullmatch(pattern, what)))
        code, subject = next(matches, (RECORDED, what))
        known = topic.get("known", "") if topic else _remove_lines(assumed["value"])
        assumed.setdefault("values", known.split("\n") if known else [])
        assumed.update(code=code, subject=subject)
        if code == "job.deployment" and ". " in assumed["value"]:
            assumed["value"], assumed["hint"] = assumed["value"].split(". ", 1)
        assumed["line_type"] = "declaration" if _DECLARATION.fullmatch(assumed["line"]) else "edit"
        if not code.startswith(("job.", "service.")) and not (topic and topic["id"]):
            identity = f"organization#assumed/{_join_as_name(what.partition(', ')[0])}"
            assumed["topic"] = (topic or {}) | {"id": identity, "known": f"{what}\n" + "\n".join(assumed["values"])}


def _upgrade_services(document: Json) -> None:
    """Turn the list `not_evaluated` into assumptions, if a service has none."""
    answers = [{"type": "source", "text": "To see which source covers this, run `auditor doctor`."}]
    for service in (document.get("service") or document.get("services", {})).values():
        for text in () if service.get("assumptions") else service.get("not_evaluated", ()):
            topic = {
                "id": f"#not-evaluated/{_join_as_name(text)}",
                "known": text,
                "is_hidden": True,
                "answers": answers,
            }
            assumption = {
                "topic": topic,
                "at": service["at"],
                "text": f"Not evaluated, and assumed to be safe: {text}.",
            }
            service.setdefault("assumptions", []).append(assumption)


def _upgrade_reasons(document: Json) -> None:
    for result in document.get("results", ()):
        reasons = result.get("reasons", [])
        is_uncertain = result["status"] == "unknown" and all(reason.get("gap") is None for reason in reasons)
        for reason in (*reasons, result.get("doubt", {})):
            if known := reason.pop("known", ""):
                reason.update(code=result["control"], values=known.split("\n"))
            elif is_uncertain and reason and "values" not in reason:
                reason.update(code=RECORDED, values=[_remove_lines(reason.get("text", ""))])


def _remove_earlier_sentences(value: object) -> None:
    """Remove `earlier` from each topic. It was a second text for the same fingerprint."""
    if isinstance(value, dict) and "id" in value and "known" in value:
        value.pop("earlier", None)
    for each in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        if isinstance(each, dict | list):
            _remove_earlier_sentences(each)


SERVICE_STEPS = (_remove_earlier_sentences, _upgrade_services)
STEPS = (*SERVICE_STEPS, _upgrade_gaps, _give_gaps_topics, _upgrade_assumed, _upgrade_reasons)


def remove_hash(question: str) -> str:
    """Return an ID of format 1 without the hash that made it unique."""
    return re.sub(r"/[0-9a-f]{8}$", "", question)


def restore_sentences(report: Json, *, with_values: bool) -> Json:
    """Give a report of the current format the IDs and fingerprints of format 1, and return it. These match the stored
    ones as long as the words of a message are the same. `with_values`: whether assumptions keep their values. Format 1
    had these for only some of them."""
    for assumed in () if with_values else report["assumed"]:
        del assumed["values"]
    for gap in (each for each in report["gaps"] if each.get("topic", {}).get("id")):
        named = "\n".join([gap["code"], *gap["values"]])
        if gap["topic"]["known"].startswith(named):
            gap["topic"]["known"] = _remove_lines(gap["reason"]) + gap["topic"]["known"].removeprefix(named)
    for result in (each for each in report["results"] if each["status"] == "unknown"):
        for reason in result["reasons"]:
            if reason.get("code") != result["control"]:
                reason.pop("values", None)
    for step in (_upgrade_gaps, _give_gaps_topics, _upgrade_assumed, _upgrade_reasons):
        step(report)
    return report
