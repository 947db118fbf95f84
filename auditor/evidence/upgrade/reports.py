"""Give a report of format 1 the fields that only its messages contained."""

import re

from auditor.evidence.upgrade.facts import Json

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
    for result in (each for each in report.get("results", ()) if each["control"] == "duties.two_people_at_least"):
        for finding in result.get("findings", ()):
            if match := _PEOPLE.match(finding["message"]):
                finding.setdefault("people", int(match[0]))


STEPS = (_explain_skipped_controls, _count_people)
