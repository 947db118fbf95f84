"""`auditor doctor` fails without a program that a configured source needs, also with --offline."""

import subprocess
import sys

import pytest

WITHOUT_EXTRAS = """\
import runpy, sys
sys.modules.update(helm_python=None, kubernetes=None)
runpy.run_module("auditor", run_name="__main__")
"""


@pytest.mark.parametrize(
    ("source", "code"),
    [("helm: {charts: [{path: chart}]}", 2), ("kubernetes: {context: prod}", 2), ("repository: {}", 0)],
)
def test_a_missing_program_matters_only_for_its_source(tmp_path, source, code):
    (tmp_path / "chart/templates").mkdir(parents=True)
    (tmp_path / "chart/Chart.yaml").write_text("apiVersion: v2\nname: shop\nversion: 0.1.0\n")
    (tmp_path / "chart/templates/a.yaml").write_text("{{ .Values.a }}\n")
    (tmp_path / "auditor.yaml").write_text(f"organization: o\nsources: {{{source}}}\n")
    result = subprocess.run(
        [sys.executable, "-c", WITHOUT_EXTRAS, "doctor", "--offline"],
        cwd=tmp_path,
        env={"PATH": "", "HOME": str(tmp_path), "PYTHONUTF8": "1"},
        capture_output=True,
        encoding="utf-8",
        check=False,
    )
    problems = [line for line in result.stdout.splitlines() if line.startswith("✕")]
    assert (result.returncode, ["not installed" in line for line in problems]) == (code, [True] if code else [])
