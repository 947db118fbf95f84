"""The `auditor.yaml` that `auditor init` creates."""

from pathlib import Path

import pytest

from auditor import config
from auditor.collect import runner
from auditor.collect.defaults import assume, initial_text
from auditor.readers.text import yaml
from tests import auditing


def write_file(root: Path, path: str, text: str) -> None:
    (root / path).parent.mkdir(parents=True, exist_ok=True)
    (root / path).write_text(text, encoding="utf-8")


PIPELINE = "name: a\nwhen: {event: [manual]}\nstages: [s]\njobs: {j: {stage: s, image: i, script: [x]}}\n"


def test_new_configuration_equals_the_assumptions(tmp_path: Path) -> None:
    """An audit with this file has the same sources and scope as one without a file."""
    folder = auditing.lay(auditing.FIXTURES / "base/gocdnext-0.93", None, tmp_path / "tree")
    (folder / "auditor.yaml").unlink()
    result, _ = assume(folder)
    (folder / "auditor.yaml").write_text(initial_text(folder), encoding="utf-8")
    written = config.load(folder / "auditor.yaml")
    assert written.scope.production == result.scope.production
    assert [task.name for task in runner.create_tasks(written)] == [task.name for task in runner.create_tasks(result)]


@pytest.mark.parametrize(
    ("namespace", "assumed"),
    [("shop-prod", ["shop-prod"]), ("shop", ["shop"]), ("shop-stage", ["prod", "production"]), ("y", ["y"])],
    ids=["a word", "a gate", "neither", "a name that YAML reads as another value"],
)
def test_production_is_written_as_assumed(tmp_path: Path, namespace: str, assumed: list[str]) -> None:
    gated = (
        f"jobs: {{g: {{stage: s, approval: {{required: 1}}}}, j: {{stage: t, image: i, script: ['kubectl "
        f"apply -n {namespace} -f a']}}}}"
    )
    write_file(tmp_path, ".gocdnext/a.yaml", f"name: a\nwhen: {{event: [manual]}}\nstages: [s, t]\n{gated}\n")
    result, output = assume(tmp_path)
    (tmp_path / "auditor.yaml").write_text(initial_text(tmp_path), encoding="utf-8")
    assert config.load(tmp_path / "auditor.yaml").scope.production == result.scope.production
    assert result.scope.production.namespaces == assumed
    line = next(line.line for line in output if line.what == "scope.production.namespaces")
    (tmp_path / "auditor.yaml").write_text(line, encoding="utf-8")
    assert config.load(tmp_path / "auditor.yaml").scope.production.namespaces == assumed


@pytest.mark.parametrize(
    "name", ["on", "a: b", "x # y", "{z", "é\u2028", "1", 'q"', "back\\slash", "&a", "*b", "- c", "\x1b[31m"]
)
def test_names_are_quoted(tmp_path: Path, name: str) -> None:
    """YAML would interpret some folder names as other values."""
    write_file(tmp_path, f"{name}/.gocdnext/a.yaml", PIPELINE)
    (tmp_path / "auditor.yaml").write_text(initial_text(tmp_path), encoding="utf-8")
    options = [
        entry.options for entry in config.load(tmp_path / "auditor.yaml").sources if entry.collector == "gocdnext"
    ]
    assert [yaml.Node.plain(option)["path"] for option in options] == [f"{name}/.gocdnext"]


def test_configuration_for_empty_folder(tmp_path: Path) -> None:
    (tmp_path / "auditor.yaml").write_text(initial_text(tmp_path), encoding="utf-8")
    loaded = config.load(tmp_path / "auditor.yaml")
    assert (loaded.sources, loaded.resolved.allow_unknown) == ([], [])


def test_permanently_unknown_control_is_accepted(tmp_path: Path) -> None:
    """The file contains the reason."""
    write_file(tmp_path, ".gocdnext/a.yaml", PIPELINE)
    text = initial_text(tmp_path)
    (tmp_path / "auditor.yaml").write_text(text, encoding="utf-8")
    assert config.load(tmp_path / "auditor.yaml").resolved.allow_unknown == ["duties.author_excluded"]
    assert "cannot prevent the author of a change from approving it" in text


def test_gocdnext_version_is_explained(tmp_path: Path) -> None:
    write_file(tmp_path, ".gocdnext/a.yaml", PIPELINE)
    text = initial_text(tmp_path)
    assert 'version: "0.131"' in text
    assert 'set `version: "0.93"`' in text


def test_configuration_for_github_actions(tmp_path: Path) -> None:
    """Environments count as production by their name, also if another job deploys."""
    workflow = """
on: workflow_dispatch
jobs:
  approve: {runs-on: x, environment: live, steps: [{run: "true"}]}
  deploy: {needs: approve, runs-on: x, steps: [{run: kubectl apply -f a -n shop-prod}]}
"""
    write_file(tmp_path, ".github/workflows/deploy.yml", workflow)
    text = initial_text(tmp_path)
    (tmp_path / "auditor.yaml").write_text(text, encoding="utf-8")
    loaded = config.load(tmp_path / "auditor.yaml")
    assert [entry.collector for entry in loaded.sources] == ["repository", "github_actions"]
    assert (loaded.scope.production.namespaces, loaded.scope.production.environments) == (["shop-prod"], ["live"])
    assert [word for word in ("gocdnext", "cosign", "ghcr.io") if word in text.lower()] == []
