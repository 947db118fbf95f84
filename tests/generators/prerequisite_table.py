"""Generate the table in policies/README.md that lists the controls of the five prerequisites."""

import re

from auditor.model.control import PARTS, PREREQUISITE_FAMILIES, Control
from auditor.reports.common.readiness import COLUMNS
from tests import auditing

PAGE = auditing.ROOT / "policies/README.md"
_HEADER = "| prerequisite | essential part or safeguard | control | file |"


def _describe_role(control: Control) -> str:
    parts = ", ".join(f"`{part}`" for part in control.essential or ())
    return parts or ("safeguard" if control.safeguard else "must not fail")


def _rank(control: Control) -> tuple[int, int, bool, str]:
    part = min(map(list(PARTS).index, control.essential or ()), default=len(PARTS))
    return control.prerequisite or 0, part, bool(control.safeguard), control.id


def _row(control: Control) -> str:
    number, path = control.prerequisite or 0, control.path.removeprefix("policies/")
    title, file = COLUMNS[PREREQUISITE_FAMILIES[number]], f"[{path.rpartition('/')[2]}]({path})"
    return f"| {number}. {title} | {_describe_role(control)} | `{control.id}` | {file} |"


def page() -> str:
    """Return the text of the page with the current table."""
    controls = sorted((each for each in auditing.library().controls.values() if each.prerequisite), key=_rank)
    table = "\n".join([_HEADER, "|---|---|---|---|", *map(_row, controls)])
    text, count = re.subn(rf"{re.escape(_HEADER)}(?:\n\|.*)*", table, PAGE.read_text(encoding="utf-8"))
    assert count == 1
    return text
