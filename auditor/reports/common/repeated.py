"""Results that repeat in many repositories. Text, Markdown and HTML show the first one, with the number of the others.

Two results are the same if their messages, fixes and reasons differ only in the names of their resources. Findings at
one location, such as a line of a shared workflow, can also differ in other names. The findings that one admission policy
or line of CODEOWNERS causes are grouped however few they are. The results and their counts do not change.
"""

import re
from collections.abc import Callable, Hashable, Iterable, Sequence

from auditor.model.report import Reason, Report, Result
from auditor.reports.common.words import one_line
from auditor.words import inflect, plural, shorten_list

MANY = 10
"""Number of repositories, or of resources outside of repositories, from which results are grouped."""
MANY_IN_SMALL_REPORT = 100
"""The same number for a report with fewer than `MANY` repositories and clusters."""
EXAMPLES = 3
"""Number of other resources that are named."""
SEE_ALL = "To list all results, use `--format csv`."

_EFFECTS = frozenset({"admission_coverage", "attestation_coverage", "workload_refusal", "risk_path", "rule_file"})
"""Fact types that describe the effect of settings elsewhere: admission policies or CODEOWNERS. For other types, two
findings at one location can have different causes."""
_WORD = re.compile(r"([\w-]+)")
_CODE = re.compile(r"`[^`]*`")


def is_widespread(report: Report, results: Sequence[Result]) -> bool:
    """Return whether the results are in so many places that they are grouped. Each repository is one place."""
    least = MANY if len(report.containers) >= MANY else MANY_IN_SMALL_REPORT
    if len(results) < least:
        return False
    places = {r.container if report.containers.get(r.container) == "repository" else r.subject for r in results}
    return len(places) >= least


def group(report: Report, results: Sequence[Result]) -> list[list[Result]]:
    """Return the results in groups, in the order of their first results. A result that does not repeat is alone."""
    patterns = Patterns(report)
    keys = [patterns.of_location, patterns.of_result] if is_widespread(report, results) else []
    groups: dict[Hashable, list[Result]] = {}
    for number, same in enumerate(_group(report, results, keys)):
        groups.setdefault((len(same) == 1 and setting_of(report, same[0])) or number, []).extend(same)
    return list(groups.values())


def setting_of(report: Report, result: Result) -> Hashable:
    """Return a key that is equal for the findings that one setting causes for several resources. None for others."""
    population = report.controls[result.control].reads.get("population", [])
    if not result.findings or _EFFECTS.isdisjoint(kind.partition(".")[0] for kind in population):
        return None
    return _outcome(result), result.container, frozenset((finding.at, finding.risk) for finding in result.findings)


def group_by(report: Report, results: Sequence[Result], key: Callable[[Result], Hashable]) -> list[list[Result]]:
    """Return groups like `group`, of results with the same key."""
    return _group(report, results, [key] if is_widespread(report, results) else [])


def _group(
    report: Report, results: Sequence[Result], keys: Iterable[Callable[[Result], Hashable]]
) -> list[list[Result]]:
    """Group the results by the first key, and the remaining ones by the next. The key None groups nothing."""
    groups: dict[int, list[Result]] = {}
    remaining = list(range(len(results)))
    for key in keys:
        by_key: dict[Hashable, list[int]] = {}
        for number in remaining:
            by_key.setdefault(key(results[number]), []).append(number)
        remaining = by_key.pop(None, [])
        for numbers in by_key.values():
            if is_widespread(report, same := [results[number] for number in numbers]):
                groups[numbers[0]] = same
            else:
                remaining += numbers
        remaining.sort()
    groups |= {number: [results[number]] for number in remaining}
    return [groups[number] for number in sorted(groups)]


class Patterns:
    """Keys that are equal for repeated results."""

    def __init__(self, report: Report) -> None:
        self._report = report
        self._gaps: dict[int, tuple[str, str]] = {}

    def of_result(self, result: Result) -> Hashable:
        """Return the messages, fixes and reasons without the names of the resource."""
        names = _names(result.subject, result.container)
        findings = frozenset((_mask(f.message, names), f.risk, _mask(f.fix, names)) for f in result.findings)
        return _outcome(result), findings, self.of_reasons(result)

    def of_location(self, result: Result) -> Hashable:
        """Return the locations of the findings, and their messages without any names. Returns None if there is no
        finding, or if it points to `auditor.yaml`, which only declares what is audited."""
        sources = [self._report.sources.get(finding.at.source) for finding in result.findings]
        if not sources or any(source is None or source.kind in {"configuration", "default"} for source in sources):
            return None
        names = _names(result.subject, result.container)
        findings = frozenset((f.at, f.risk, _mask(_CODE.sub("`", f.message), names)) for f in result.findings)
        return _outcome(result), findings, self.of_reasons(result)

    def of_reasons(self, result: Result) -> Hashable:
        """Return the reasons and their hints without the names of the resource."""
        return frozenset(self.of_reason(result, reason) for reason in result.reasons)

    def of_reason(self, result: Result, reason: Reason) -> tuple[str, str]:
        """Return one reason and its hint without the names of the resource."""
        if reason.gap is None:
            names = _names(result.subject, result.container)
            return _mask(reason.text, names), _mask(reason.hint or "", names)
        if reason.gap not in self._gaps:
            gap = self._report.gaps[reason.gap]
            names = _names(gap.path)
            self._gaps[reason.gap] = _mask(gap.reason, names), _mask(gap.hint, names)
        return self._gaps[reason.gap]


def _outcome(result: Result) -> Hashable:
    return result.control, result.aspect, result.status, result.enforced, result.waiver, bool(result.assumed_jobs)


def mask_names(text: str, *identities: str) -> str:
    """Return a text without the words of these IDs, so that it is equal for the resources that repeat a finding."""
    return _mask(text, _names(*identities))


def _names(*identities: str) -> set[str]:
    """Return the words in IDs. Numbers are omitted, because a message can contain the same number as a value."""
    return {word for word in _WORD.findall(" ".join(identities)) if not word.isdigit()}


def _mask(text: str, names: set[str]) -> str:
    parts = _WORD.split(text)
    return "".join(map(dict.fromkeys(names, "\0").get, parts, parts))


def describe(report: Report, same: Sequence[Result], quote: Callable[[str], str] = one_line) -> str:
    """Return the sentence for the first result of a group: `The same finding affects 99 other resources (100
    repositories in total): a, b, c and 96 more.` `quote` escapes the name of a resource."""
    first, others = same[0], [result.subject for result in same[1:]]
    what = "finding" if first.findings else "reason"
    locations = {finding.at for finding in first.findings}
    if Patterns(report).of_location(first) and all({f.at for f in other.findings} == locations for other in same):
        what = inflect(len(locations), "finding at this location", "finding at these locations")
    count = len({result.container for result in same if report.containers.get(result.container) == "repository"})
    total = f" ({count:,} repositories in total)" if count > 1 else ""
    return f"The same {what} affects {plural(len(others), 'other resource')}{total}: {examples(others, quote)}."


def examples(names: Sequence[str], quote: Callable[[str], str] = one_line) -> str:
    """Return the first names and the number of the others."""
    return shorten_list([*map(quote, names[:EXAMPLES]), *names[EXAMPLES:]], EXAMPLES)
