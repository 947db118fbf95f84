import subprocess
from typing import TYPE_CHECKING

import pytest

from tests.real import tool

if TYPE_CHECKING:
    from pathlib import Path


@pytest.mark.opa
def test_pinned_tool(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """A program on PATH is not taken where `.ci/tools` has installed the pinned one."""
    (tmp_path / "opa").write_text("#!/bin/sh\necho another\n")
    (tmp_path / "opa").chmod(0o755)
    pinned = tool("opa")
    monkeypatch.setenv("TOOLS", str(pinned.parent))
    monkeypatch.setenv("PATH", str(tmp_path))
    assert "Version: 1." in subprocess.run([tool("opa"), "version"], capture_output=True, text=True, check=True).stdout


def test_absent_tool_skips(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """Without the program a test is skipped, and the reason names it and the remedy."""
    monkeypatch.setenv("TOOLS", str(tmp_path))
    monkeypatch.delenv("AUDITOR_REQUIRE_TOOLS", raising=False)
    with pytest.raises(pytest.skip.Exception, match=r"no-such-tool is neither in .* run \.ci/tools"):
        tool("no-such-tool")


def test_absent_tool_fails_where_required(monkeypatch: pytest.MonkeyPatch) -> None:
    """With AUDITOR_REQUIRE_TOOLS=1 a missing program fails the test instead of hiding it."""
    monkeypatch.setenv("AUDITOR_REQUIRE_TOOLS", "1")
    with pytest.raises((pytest.fail.Exception, pytest.skip.Exception), match="no-such-tool") as outcome:
        tool("no-such-tool")
    assert outcome.type is pytest.fail.Exception
