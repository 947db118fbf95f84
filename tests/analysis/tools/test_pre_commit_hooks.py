"""Checks that run as hooks of pre-commit, and unread secret scans."""

import json

import pytest

from tests.analysis.steps.effects.servers import messages
from tests.helpers.workflows import job, read_job, step, write

ALL = "pre-commit run --all-files"
LINT, SECRETS = {"id": "ruff"}, {"id": "detect-secrets"}


def configure(root, hooks: list[dict], **keys) -> None:
    repositories = [
        {"repo": "local" if "entry" in hook else "https://git.example/hooks", "hooks": [hook]} for hook in hooks
    ]
    (root / ".pre-commit-config.yaml").write_text(json.dumps({"repos": repositories, **keys}))


@pytest.mark.parametrize(
    ("command", "hooks", "expected"),
    [
        (ALL, [LINT, SECRETS], {"lint": True, "secrets": True}),
        ("pre-commit/action@v3", [LINT, SECRETS], {"lint": True, "secrets": True}),
        ("uvx prek run -a", [{"id": "bandit"}], {"vulnerabilities": True}),
        (ALL, [{"id": "bandit", "args": ["--exit-zero"]}], {"vulnerabilities": False}),
        (ALL, [{"id": "gitleaks"}], {"secrets": False}),
        (ALL, [{"id": "trufflehog"}], {"secrets": False}),
        (ALL, [{"id": "gitleaks", "entry": "gitleaks dir ."}], {"secrets": True}),
        (ALL, [{"id": "own", "entry": "uv run pytest"}], {"tests": True}),
        (ALL, [{"id": "trailing-whitespace"}], {}),
        (ALL, [SECRETS | {"files": "^docs/"}], {"secrets": False}),
        (ALL, [LINT, SECRETS | {"stages": ["manual"]}], {"lint": True}),
        (f"{ALL} --hook-stage manual", [SECRETS | {"stages": ["manual"]}], {"secrets": True}),
        (f"SKIP=detect-secrets {ALL}", [LINT, SECRETS], {"lint": True}),
        ("pre-commit run ruff -a", [LINT, SECRETS], {"lint": True}),
        ("pre-commit run", [LINT, SECRETS], {"lint": False, "secrets": False}),
        (f"{ALL} || true", [SECRETS], {"secrets": False}),
        ("git reset --soft origin/main; pre-commit run", [LINT], {"lint": True}),
        ("git reset origin/main; git add -A; pre-commit run", [LINT], {"lint": True}),
        ("git reset --hard origin/main; git add -A; pre-commit run", [LINT], {"lint": False}),
        ("pre-commit install", [LINT, SECRETS], {}),
    ],
)
def test_the_selected_hooks_are_the_checks(tmp_path, command, hooks, expected):
    configure(tmp_path, hooks)
    assert {check.of: check.blocks for check in read_job(tmp_path, command).checks} == expected


def test_an_invalid_configuration_leaves_the_checks_unknown(tmp_path):
    (tmp_path / ".pre-commit-config.yaml").write_text("repos: [")
    assert read_job(tmp_path, ALL).checks is None


@pytest.mark.parametrize(
    ("command", "hook", "is_missing"),
    [
        ("someone/actions/run-git-secrets@v1", LINT, False),
        ("someone/secret-scanner@v1", LINT, False),
        ("pre-commit/action@v3", {"id": "secretlint"}, False),
        ("someone/load-secrets@v1", LINT, True),
        ("pre-commit/action@v3", LINT, True),
    ],
)
def test_an_unread_secret_scan_is_not_reported_as_missing(tmp_path, command, hook, is_missing):
    configure(tmp_path, [hook])
    write(tmp_path, {"check": job(step("npm test", ""), step(command, ""))}, "pull_request")
    text = messages(tmp_path, "pipelines.pr_validates")
    assert "No recognized build" in text
    assert ("No recognized secret scan" in text) == is_missing


@pytest.mark.parametrize(("program", "expected"), [("prek", ["lint"]), ("pre-commit", [])])
def test_only_prek_runs_the_hooks_of_subfolders(tmp_path, program, expected):
    (tmp_path / "api").mkdir()
    configure(tmp_path, [])
    configure(tmp_path / "api", [LINT])
    assert [check.of for check in read_job(tmp_path, f"{program} run -a").checks] == expected
