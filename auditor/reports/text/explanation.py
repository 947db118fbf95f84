"""One problem with its risk and its fixes, as `auditor explain NUMBER` prints it."""

from collections.abc import Iterator

from rich.text import Text

from auditor.model.place import At
from auditor.model.report import Finding, Report
from auditor.reports.common import outline, question_list, shared
from auditor.reports.common.problem_parts import split_sentences, without_count
from auditor.reports.common.problems import Problem
from auditor.reports.common.service_plan import list_steps
from auditor.reports.common.words import escape_controls, one_line, sentences
from auditor.reports.text import snippet
from auditor.reports.text.first_screen import ROWS
from auditor.reports.text.lines import EMPTY, Line, height, labeled, unbroken
from auditor.reports.text.snippet import INDENT
from auditor.words import and_more, plural

_MOST_FIXES, _MOST_PLACES = 3, 3
_ROWS_FOR_COMMANDS = 4
"""Rows of the screen that `Accept` and `Next` fill."""
_SHORT_EXAMPLE = 6
"""Number of lines of a text to paste that is always shown."""


class Explanation:
    """The parts `Problem`, `Risk` and `Fix`. `is_whole`: without limits."""

    def __init__(self, report: Report, problem: Problem, width: int, *, is_whole: bool) -> None:
        self._report, self._problem, self._width, self._is_whole = report, problem, width, is_whole
        self._edits = outline.list_edits(problem)
        self._said: list[str] = []

    def lines(self, total: int) -> list[Line]:
        """Return the parts. `total` is the number of problems that the audit counts. No text to paste is cut,
        because half of it can do harm, but a long one is left out if each fix would need more than a screen."""
        whole = list(self._describe(total, is_compact=False))
        rows = ROWS * min(len(self._edits), _MOST_FIXES) - _ROWS_FOR_COMMANDS
        if self._is_whole or height(whole, self._width) <= rows:
            return whole
        return list(self._describe(total, is_compact=True))

    def _describe(self, total: int, *, is_compact: bool) -> Iterator[Line]:
        problem, self._said = self._problem, []
        # Advice and the problems of the baseline are numbered after those that the audit counts.
        is_counted = problem.number <= total
        position = f"{problem.number} of {total:,}" if is_counted else str(problem.number)
        state = "" if is_counted else "in the baseline" if problem.enforced else "advice"
        notes = filter(None, [position, problem.severity, state, one_line(problem.result.control)])
        yield labeled("Problem", " · ".join(notes))
        yield from self._say(problem.message, "bold")
        yield from (EMPTY, labeled("Risk", ""), *self._describe_risk())
        shown = self._edits if self._is_whole else self._edits[:_MOST_FIXES]
        for number, edit in enumerate(shown, 1):
            yield from (EMPTY, labeled("Fix", f"{number} of {len(self._edits)}" if self._edits[1:] else ""))
            yield from self._describe_edit(edit, is_compact=is_compact)
        yield from self._say(problem.effect, "green")
        if omitted := len(self._edits) - len(shown):
            yield from self._say(f"To see {plural(omitted, 'more fix', 'more fixes')}, add -v.", "dim")

    def _describe_risk(self) -> Iterator[Line]:
        """Yield the steps of the path, or else the risk of the control. For a guess, also yield how to settle it."""
        problem = self._problem
        if problem.path is not None and problem.path.steps:
            for number, step in enumerate(problem.path.steps, 1):
                yield Line(Text(f"{number}. {one_line(step.text)}"), INDENT, 3, keeps_code=True)
        else:
            yield from self._say(sentences([shared.plain_headline(self._report, problem.result)]))
        if problem.is_guess:
            for entry in question_list.list_entries(self._report):
                if entry.is_entry and problem.service in entry.services:
                    yield from self._say(f"`auditor` assumes that {entry.text} {entry.instruction}", "yellow")
                    yield from _paste(entry.example)

    def _describe_edit(self, edit: Problem, *, is_compact: bool) -> Iterator[Line]:
        yield from self._say(edit.message)
        yield from snippet.locate(self._report, edit.finding, self._width)
        if edit.finding.fix_at:
            yield from self._locate(edit.finding.fix_at)
        yield from list(self._say(self._instruct(edit))) or [Line(Text("Make the same edit here."), INDENT)]
        steps = [list_steps(self._report, edit.service)[number - 1] for number in edit.steps]
        file_edits = [each for step in steps for each in step.edits]
        if not any(each.example == edit.example for each in file_edits):
            yield from _paste(edit.example, is_compact=is_compact)
        # Half of the edits of a step can do harm, so a compact explanation has none of them.
        is_complete = self._is_whole or not (is_compact or file_edits[_MOST_PLACES:])
        for each in file_edits if is_complete else ():
            yield from self._locate(each.at) if each.at != edit.finding.at else ()
            yield from self._say(each.text)
            yield from _paste(each.example)
        if not self._is_whole and ((file_edits and not is_complete) or any(step.settings for step in steps)):
            yield from self._say("For all steps, with their commands, add -v.", "dim")
        yield from self._list_places(edit, {each.at for each in file_edits if is_complete})

    def _instruct(self, edit: Problem) -> str:
        """Return the instruction of an edit, without what a later fix states at its own location."""
        position = next(index for index, each in enumerate(self._edits) if each is edit)
        later = self._edits[position + 1 : None if self._is_whole else _MOST_FIXES]
        first, *others = split_sentences(without_count(edit.fix))
        taken = [each.fix for each in later if each.short_fix in others]
        return " ".join([first, *(sentence for sentence in others if not any(sentence in fix for fix in taken))])

    def _list_places(self, edit: Problem, shown_places: set[At]) -> Iterator[Line]:
        """Yield the other locations that the same fix applies to."""
        others = (each for each in edit.other_places if each.at not in shown_places)
        places = list(dict.fromkeys(shared.name_location(self._report, each) for each in others))
        shown = places if self._is_whole else places[:_MOST_PLACES]
        yield from [Line(Text("Also at:"), INDENT)] if places else []
        for place in shown:
            more = and_more(len(places) - len(shown)) if place is shown[-1] else ""
            yield Line(Text.assemble(("--> ", "dim"), (place, "cyan"), more, no_wrap=True), INDENT)

    def _locate(self, at: At) -> list[Line]:
        return snippet.locate(self._report, Finding(message="", at=at), self._width)

    def _say(self, text: str, style: str = "") -> Iterator[Line]:
        """Yield a paragraph without the sentences that the explanation already has."""
        new = []
        for sentence in split_sentences(one_line(text)):
            if sentence and not any(sentence in earlier for earlier in self._said):
                self._said.append(sentence)
                new.append(sentence)
        yield from [Line(Text(" ".join(new), style), INDENT, keeps_code=True)] if new else []


def _paste(example: str, *, is_compact: bool = False) -> list[Line]:
    """Return a text to paste, which is never wrapped."""
    rows = escape_controls(example).strip("\n").expandtabs(4).splitlines()
    if rows[_SHORT_EXAMPLE:] and is_compact:
        return [Line(Text(f"To print the {len(rows)} lines to paste, add -v.", "dim"), INDENT)]
    return [unbroken(row, INDENT + 4, "green") for row in rows]
