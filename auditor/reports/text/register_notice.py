"""The notice at the start of a plan that changes branch rules."""

from collections.abc import Iterable, Iterator

from rich.text import Text

from auditor.model.run import READINGS_FILE
from auditor.model.setting_change import REQUIREMENT_TYPES, GithubSetting
from auditor.reports.text.lines import EMPTY, Line, unbroken

_RULE_SETTINGS = REQUIREMENT_TYPES | {"ref_rules"}


def advise_reading(settings: Iterable[GithubSetting]) -> Iterator[Line]:
    """Yield the advice to record the rules first, if a setting changes them. One reading is enough, because
    GitHub's rule insights decide the merges after it."""
    if any(setting.rule or setting.type in _RULE_SETTINGS for setting in settings):
        text = f"If you have not yet committed `{READINGS_FILE}`, first record the rules that applied to past merges:"
        yield from (EMPTY, Line(Text(text, "yellow"), keeps_code=True))
        yield unbroken("auditor changes --save-readings", 2, "green")
