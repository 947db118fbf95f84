"""The tutorial works as it is written."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests import tutorial


@pytest.mark.slow
def test_commands_print_the_outputs_on_the_page(tmp_path: Path) -> None:
    """To update the outputs, run `python -m tests.regenerate tutorial`, and check that the text still fits them."""
    page = tutorial.PAGE.read_text(encoding="utf-8")
    assert tutorial.follow(tmp_path) == page
    outcomes = ("✕ One person can change", "has the role write", "✓ A change to production", "exit code 0")
    for outcome in (*outcomes, "One person can now", "✓ proven       results"):
        assert outcome in page


def test_only_fixes_confirmations_and_waivers_settle_results() -> None:
    """The reference compares the other ways."""
    page = tutorial.PAGE.read_text(encoding="utf-8")
    assert [word for word in ("auditor baseline", "allow_unknown", "--allow-unknown", "advise:") if word in page] == []
