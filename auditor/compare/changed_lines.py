"""Find the edited line that causes each regression and each opened path, to show it in the diff of a pull request."""

import re
from collections.abc import Callable, Iterable, Sequence
from difflib import get_close_matches
from functools import cached_property

from msgspec import UNSET, Struct, UnsetType
from msgspec.structs import replace

from auditor.compare.edits import EditedFile, Hunk, block_lines
from auditor.compare.facts import Changes
from auditor.compare.fewer_people import cheapest_paths
from auditor.model.comparison import (
    FAILING,
    REGRESSIONS,
    SHOWN_WITH_FINDINGS,
    Comparison,
    Difference,
    Edit,
    FactChange,
    ServiceChange,
)
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import ProductionPath
from auditor.model.ids import is_within, join_id, prefixes
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.model.report import Report, Result

_HIDDEN = "The effect of this edit depends on a setting that was not read."
_LONGEST = 400
"""Number of characters of a line that are compared."""
_WORD = re.compile(r"[\w.-]{3,}")
_MOST_COMPARED = 50
"""Maximum number of removed lines among which the earlier version of a line is searched."""


def add_locations(
    comparison: Comparison, report: Report, file: Callable[[str], EditedFile | None], changes: Changes | None = None
) -> Comparison:
    """Add the edited lines to a comparison. `file` returns the edits of a source, or None if it did not change."""
    lines = _Lines(report, file, changes)
    results = {result.key: result for result in report.results}
    found = {
        difference.key: at
        for difference in comparison.differences
        if difference.change in SHOWN_WITH_FINDINGS
        and difference.control != PEOPLE_CONTROL
        and (at := lines.of_result(difference, results.get(difference.key)))
    }
    by_resource: dict[str, At] = {}
    for difference in comparison.differences:
        if difference.change in REGRESSIONS and difference.key in found:
            for resource in prefixes(difference.subject):
                by_resource.setdefault(resource, found[difference.key])
    services = [lines.of_service(entry, by_resource) for entry in comparison.services]
    numbers = {entry.service: entry.opened[0].at for entry in services if entry.opened}
    fewer = []
    for entry in comparison.fewer_people:
        steps = [step.at for path in cheapest_paths(report.services[entry.service]) for step in path.steps]
        at = lines.find([entry.at, *steps]) or numbers.get(entry.service) or by_resource.get(entry.service)
        fewer.append(replace(entry, at=at or entry.at))
        numbers[entry.service] = at
    differences = []
    for difference in comparison.differences:
        at, nearby, why = found.get(difference.key), by_resource.get(difference.subject), difference.why
        if difference.at is not None:
            at = lines.find([difference.at]) if difference.is_question else None
            needs_edit = difference.is_question and not numbers.get(difference.subject)  # a new path has its own
            if needs_edit and (cause := lines.of_hidden_setting(difference.at, difference.subject)):
                at, why = cause, f"{_HIDDEN} {why}"
        elif difference.control == PEOPLE_CONTROL:
            is_worse = difference.change in FAILING or difference.before == "pass"
            at = (numbers.get(difference.subject) or nearby) if is_worse and difference.change in REGRESSIONS else None
        elif difference.change in REGRESSIONS and difference.subject not in report.containers:
            at = (nearby or at) if difference.change == "no longer judged" else (at or nearby)
        differences.append(replace(difference, at=at, why=why, edit=lines.describe_edit(at)) if at else difference)
    return replace(comparison, differences=differences, fewer_people=fewer, services=services)


class _Lines(Struct, frozen=True, dict=True):
    """Selects edited lines."""

    report: Report
    file: Callable[[str], EditedFile | None]
    changes: Changes | None

    def of_result(self, difference: Difference, result: Result | None) -> At | None:
        """Return the edited line of a result."""
        findings = result.findings if result is not None else []
        gaps = [self.report.gaps[one.gap] for one in (result.reasons if result else ()) if one.gap is not None]
        locations = [findings[number].at for number in difference.found] or [finding.at for finding in findings]
        locations += [At(source=gap.source, line=gap.line) for gap in gaps if gap.source]
        facts = difference.facts
        near = [one for one in facts if not (self.changes and result) or self.changes.is_near(one, result)]
        return self.find([*locations, *(one.at for one in near if one.at)], near) or self.find(
            [one.at for one in facts if one.at], facts
        )

    def of_hidden_setting(self, at: At, subject: str) -> At | None:
        """Return the edit that raises a question about the response of a server. None if several files can be the cause."""
        source = self.report.sources.get(at.source)
        if source is None or source.kind != "live":
            return None
        own = {name: [one for one in facts if is_within(one.id, subject)] for name, facts in self._facts.items()}
        edited = [facts for name, facts in own.items() if facts and self.file(name) is not None]
        return self.find([one.at for one in edited[0] if one.at], edited[0]) if len(edited) == 1 else None

    def of_service(self, entry: ServiceChange, by_resource: dict[str, At]) -> ServiceChange:
        """Return a service with the edited line of each opened path. `by_resource`: the lines of the regressions."""
        known = {step.text for path in (entry.before.paths if entry.before else ()) for step in path.steps}

        def locate(path: ProductionPath) -> At | None:
            steps = [step.at for step in sorted(path.steps, key=lambda step: step.text in known)]
            return (
                self.find([*steps, path.at], anywhere=False)
                or by_resource.get(join_id(entry.service, path.name))
                or self.find([*steps, path.at])
                or by_resource.get(entry.service)
            )

        lines = [locate(self.report.services[entry.service].paths[opened.path]) for opened in entry.opened]
        opened = [replace(one, at=at, edit=self.describe_edit(at)) for one, at in zip(entry.opened, lines, strict=True)]
        return replace(entry, opened=opened)

    def find(self, locations: Sequence[At], facts: Sequence[FactChange] = (), *, anywhere: bool = True) -> At | None:
        """Return the first location that is an edited line, or else an edited line in the block of a location. With
        `anywhere`, any line of their files is the last choice."""
        edited = [(at, edits) for at in locations if (edits := self.file(at.source)) is not None and edits.hunks]
        for at, edits in edited:
            if (hunk := edits.hunk_at(at.line)) is not None and hunk.added:
                return at
            block = list(block_lines(edits.text, at.line))
            if hunks := [one for one in edits.hunks if one.lines.start <= block[-1] and one.lines.stop > block[0]]:
                return self._choose(at, edits, hunks, facts)
        if not edited or not anywhere:
            return None
        changed = {fact.at for fact in facts}
        at, edits = next((entry for entry in edited if entry[0] in changed), edited[0])
        return self._choose(at, edits, edits.hunks, facts)

    def _choose(self, at: At, edits: EditedFile, hunks: list[Hunk], facts: Sequence[FactChange]) -> At:
        """Return a line of the hunk that contains the changed values or removes a resource. Among equals, the nearest
        one is chosen."""
        in_file = self._facts.get(at.source, []) if len(hunks) > 1 else []
        own, others = self._words(facts), self._words(in_file)
        removed = {was.line for fact in in_file if not fact.field and (was := self._former(fact))}

        def weigh(hunk: Hunk) -> tuple[bool, bool, bool, int]:
            old = set(_WORD.findall(" ".join(edits.old_text[line - 1] for line in hunk.removed)))
            words = old ^ set(_WORD.findall(" ".join(edits.text[line - 1] for line in hunk.added)))
            distance = abs(hunk.lines.start - at.line)
            return words.isdisjoint(own), removed.isdisjoint(hunk.removed), words.isdisjoint(others), distance

        hunk = min(hunks, key=weigh)
        line = next((line for line in hunk.added if _is_code(edits.text[line - 1])), hunk.lines.start)
        return at if line == at.line else At(source=at.source, line=line)

    def _former(self, fact: FactChange) -> At | None:
        return self.changes.former[fact][0] if self.changes is not None else None

    @cached_property
    def _facts(self) -> dict[str, list[FactChange]]:
        """Source -> its changed facts."""
        facts = self.changes.all_changes if self.changes is not None else []
        return group_by(facts, lambda fact: at.source if (at := fact.at or self._former(fact)) else "")

    @cached_property
    def _known_words(self) -> dict[FactChange, list[str]]:
        return {}

    def _words(self, facts: Iterable[FactChange]) -> set[str]:
        """Return the words that only one version of these facts contains."""
        words: set[str] = set()
        for fact in facts:
            if fact not in self._known_words and self.changes is not None:
                texts = [text.rpartition("/")[2] if "#" in text else text for text in self.changes.changed_words(fact)]
                self._known_words[fact] = _WORD.findall(" ".join([fact.field, *texts]))
            words.update(self._known_words.get(fact, ()))
        return words

    def describe_edit(self, at: At | None) -> Edit | UnsetType:
        """Return the edit at a line."""
        edits = self.file(at.source) if at is not None else None
        if at is None or edits is None or (hunk := edits.hunk_at(at.line)) is None:
            return UNSET
        edit = Edit(start=hunk.lines.start, added=len(hunk.added), removed=len(hunk.removed))
        line = _find_earlier_line(edits, hunk, at.line)
        return replace(edit, removed_line=line, old_blob=edits.old_blob) if line else edit


def _find_earlier_line(edits: EditedFile, hunk: Hunk, line: int) -> int:
    """Return the removed line that resembles an added line, or the first one if the hunk adds none. 0 if there is none."""
    removed = [number for number in hunk.removed[:_MOST_COMPARED] if _is_code(edits.old_text[number - 1])]
    if not hunk.added:
        return next(iter(removed), 0)
    texts = [edits.old_text[number - 1].strip()[:_LONGEST] for number in removed]
    similar = get_close_matches(edits.text[line - 1].strip()[:_LONGEST], texts, 1, 0.5)
    return removed[texts.index(similar[0])] if similar else 0


def _is_code(line: str) -> bool:
    """Return whether a line is neither empty nor a comment."""
    return bool(line.strip()) and not line.lstrip().startswith(("#", "-- ", "---"))
