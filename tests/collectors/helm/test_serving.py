"""One process renders all charts, and earlier ones do not affect the result."""

import os
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from auditor.collectors.helm import chart, render, sdk_process
from auditor.collectors.helm.render import RenderError, RenderResult, Request
from tests import auditing
from tests.collectors.helm.example import write

PART = {"Chart.yaml": "apiVersion: v2\nname: part\nversion: 1.0.0\n", "templates/part.yaml": "kind: Part\n"}
WHOLE = {
    "Chart.yaml": "apiVersion: v2\nname: whole\nversion: 1.0.0\ndependencies: [{name: part, version: 1.0.0, condition: part.on}]\n",
    "templates/whole.yaml": "kind: Whole\n",
    **{f"charts/part/{path}": text for path, text in PART.items()},
}
FAILING = {**PART, "templates/part.yaml": '{{ fail "no" }}\n'}


@pytest.fixture
def started(monkeypatch: pytest.MonkeyPatch) -> Iterator[list[int]]:
    """The processes that were started, in this order."""
    packages = render.find_sdk()
    if packages is None:
        pytest.skip("needs the extra `helm`")
    sdk_process.close()
    found: list[int] = []
    start = subprocess.Popen

    def popen(*arguments: object, **options: object) -> object:
        process = start(*arguments, **options)  # type: ignore[call-overload]
        found.append(process.pid)
        return process

    monkeypatch.setattr(subprocess, "Popen", popen)
    yield found
    sdk_process.close()


def rendered(folder: Path, files: dict[str, str], *settings: tuple[str, str]) -> RenderResult:
    write(folder, files)
    return render.render(Request(chart.load(folder), (), settings, "r", "n"))


def test_one_start_renders_all(tmp_path: Path, started: list[int]) -> None:
    """A disabled subchart and an error have no effect on later renderings."""
    off = rendered(tmp_path / "a", WHOLE, ("part.on", "false"))
    with pytest.raises(RenderError, match="no"):
        rendered(tmp_path / "b", FAILING)
    on = rendered(tmp_path / "a", WHOLE, ("part.on", "true"))
    assert [path for path, _ in off.manifests] == ["whole/templates/whole.yaml"]
    assert [path for path, _ in on.manifests] == ["whole/charts/part/templates/part.yaml", "whole/templates/whole.yaml"]
    assert len(started) == 1


def test_a_process_that_is_gone_is_replaced(tmp_path: Path, started: list[int]) -> None:
    """If the process ends between two charts, a new one is started."""
    rendered(tmp_path / "a", PART)
    os.kill(started[0], signal.SIGKILL)
    assert rendered(tmp_path / "a", PART).manifests
    assert len(started) == 2


@pytest.mark.slow
def test_a_chart_that_ends_a_used_process_is_tried_in_a_new_one(
    tmp_path: Path, started: list[int], monkeypatch: pytest.MonkeyPatch
) -> None:
    """It is repeated once. After a timeout, it is not repeated."""
    endless = {
        **PART,
        "templates/part.yaml": '{{- define "x" }}{{ include "x" . }}{{ end }}{{ range until 2000000000 }}x{{ end }}\n',
    }
    rendered(tmp_path / "a", PART)
    with pytest.raises(RenderError):
        rendered(tmp_path / "b", endless)
    assert len(started) == 2
    rendered(tmp_path / "a", PART)
    monkeypatch.setattr(sdk_process, "TIMEOUT_SECONDS", 0)
    with pytest.raises(RenderError, match="took longer than"):
        rendered(tmp_path / "c", endless)
    assert len(started) == 3


def test_nothing_runs_on_once_everything_is_read(started: list[int]) -> None:
    """The process ends before the controls are evaluated."""
    auditing.collect(auditing.FIXTURES / "base/helm")
    assert len(started) == 1
    with pytest.raises(ProcessLookupError):
        os.kill(started[0], 0)
