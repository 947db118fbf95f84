"""Wrapping of the lines of a text report."""

import pytest
from rich.text import Text

from auditor.reports.text.lines import Line, lay_out

CODE = "`services: {my-org/pay: {jobs: [deploy.yml/deploy]}}`"


@pytest.mark.parametrize("width", [20, 30, 56, 80])
@pytest.mark.parametrize("text", [f"Add {CODE}, and run `auditor audit -v` again.", CODE, f"{CODE} or ({CODE})."])
def test_code_in_an_instruction_stays_on_one_row(text, width):
    rows = [row.plain for row in lay_out([Line(Text(text), 2, 2, keeps_code=True)], width)]

    assert sum(row.count(CODE) for row in rows) == text.count(CODE)
    assert " ".join(row.strip() for row in rows) == text
    assert all(len(row) <= width or "`" in row for row in rows)
