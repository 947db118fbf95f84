"""The text between the steps of a plan: the notice before it, and the headings of its parts.

`auditor explain --edits` and `--settings` print one plan with four parts. Each list has the steps of its own parts, and
only the headings of the others. The team and the owner print their lists on different days and with different tokens,
so they see different steps. A part therefore has a fixed number, and its steps are counted within it, such as 2.1.
"""

from collections.abc import Iterable, Iterator

from rich.text import Text

from auditor.model.run import READINGS_FILE
from auditor.model.setting_change import REQUIREMENT_TYPES, GithubSetting
from auditor.reports.common.words import one_line
from auditor.reports.text.lines import EMPTY, Line, unbroken
from auditor.words import join_quoted

FIRST_EDITS, SETTINGS, LATE_EDITS, CLEANUP = 1, 2, 3, 4
_TITLES = {
    FIRST_EDITS: "The team merges the edits that need no setting. New rules can block them later.",
    SETTINGS: "An owner changes the settings on GitHub.",
    LATE_EDITS: "After the owner has prepared {environments}, the team merges the remaining edits.",
    CLEANUP: "After the team has merged its edits, an owner finishes. Until then, jobs can need old secrets.",
}
_RULE_SETTINGS = REQUIREMENT_TYPES | {"ref_rules"}


def introduce(part: int, command: str = "", environments: Iterable[str] = ()) -> Iterator[Line]:
    """Yield the heading of a part. `command`: what prints its steps, if they are in the other list."""
    title = _TITLES[part].format(environments=join_quoted(sorted(set(environments))))
    yield from (EMPTY, Line(Text(one_line(f"Part {part}: {title}"), "bold yellow"), keeps_code=True))
    if command:
        yield unbroken(command, 2, "bold")


def advise_reading(settings: Iterable[GithubSetting]) -> Iterator[Line]:
    """Yield the advice to record the rules first, if a setting changes them. One reading is enough, because
    GitHub's rule insights decide the merges after it."""
    if any(setting.rule or setting.type in _RULE_SETTINGS for setting in settings):
        text = f"If you have not yet committed `{READINGS_FILE}`, first record the rules that applied to past merges:"
        yield from (EMPTY, Line(Text(text, "yellow"), keeps_code=True))
        yield unbroken("auditor changes --save-readings", 2, "green")
