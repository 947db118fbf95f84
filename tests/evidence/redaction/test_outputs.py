"""No output contains a literal secret of an audited file."""

import json
import random
import re
import string
import subprocess
from pathlib import Path

import msgspec
import pytest
import yaml

from auditor import evidence as documents
from auditor import reports
from tests import auditing
from tests.evidence.redaction.archives import unpack

FILES = yaml.safe_load(Path(__file__).with_name("planted.yaml").read_bytes())
BASES = sorted(path for path in (auditing.FIXTURES / "base").iterdir() if path.is_dir())


def random_text(generator, length):
    return "".join(generator.choices(string.ascii_letters + string.digits, k=length))


def plant(folder, generator):
    """Write the repository, and return its secrets with the line of each."""
    secrets = {}
    for name, template in FILES.items():
        text = template
        while "§" in text:
            secret = f"Zq7{random_text(generator, generator.randint(9, 30))}"
            secrets[secret] = f"{name}:{text.partition('§')[0].count(chr(10)) + 1}"
            text = text.replace("§", secret, 1)
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, "utf-8")
    return secrets


def git(folder, *arguments):
    identity = ["-c", "user.name=a", "-c", "user.email=a@example.com"]
    subprocess.run(["git", "-C", folder, *identity, *arguments], check=True, capture_output=True)


@pytest.mark.parametrize("seed", range(2))
def test_no_report_store_or_bundle_contains_a_secret(auditor, tmp_path, seed):
    folder, out = tmp_path / "app", tmp_path / "out"
    folder.mkdir(), out.mkdir()
    (folder / "auditor.yaml").write_text("organization: my-org\nsources: {github_actions: {}, gocdnext: {}}\n")
    git(folder, "init", "-b", "main")
    git(folder, "remote", "add", "origin", "https://github.com/my-org/app.git")
    git(folder, "add", ".")
    git(folder, "commit", "-m", "Start")
    secrets = plant(folder, random.Random(seed))
    formats = [f"--format={name}={out}/report.{name}" for name in reports.formats()]
    commands = [
        ["audit", folder, "-vv", "--all", "--store", out / "runs", *formats],
        ["audit", folder, "--all", "--store", out / "runs"],
        ["collect", folder, "-o", out / "evidence.json"],
        ["check", folder, "--base", "main", "--format=text", f"--format=markdown={out}/check.md"],
        ["export", "--store", out / "runs", "-o", out / "evidence.zip"],
    ]
    outputs = {}
    for number, command in enumerate(commands):
        outcome = auditor(*command)
        assert outcome.code in {0, 1}, outcome.err
        outputs[f"{number} {command[0]}"] = (outcome.out + outcome.err).encode()
    outputs |= {path.name: b"\n".join(unpack(path.read_bytes())) for path in out.rglob("*") if path.is_file()}

    leaks = {
        place: names
        for secret, place in secrets.items()
        if (names := [name for name, data in outputs.items() if secret[:12].lower().encode() in data.lower()])
    }
    assert not leaks
    assert b"--password [redacted]" in outputs["evidence.zip"]


@pytest.mark.parametrize("base", BASES, ids=lambda base: base.name)
def test_token_in_any_value_does_not_reach_the_evidence(tmp_path, base):
    """A tenth of all values in files and recorded responses get a token, whatever the field means."""
    generator = random.Random(base.name)

    def add_token(match):
        return f"{match[0]}ghp_Zq7{random_text(generator, 33)}" if generator.random() < 0.1 else match[0]

    folder = auditing.lay(base, None, tmp_path / "planted")
    for path in sorted(folder.rglob("*")):
        if path.suffix in {".yaml", ".yml", ".tf", ".sql", ".sh"} and path.name not in {
            "auditor.yaml",
            "registry.yaml",
        }:
            text = path.read_text("utf-8")
            if path.name == "answers.yaml":  # without aliases
                text = json.dumps(msgspec.yaml.decode(text), default=str, indent=1).replace('",\n', '"\n,')
            path.write_text(re.sub(r"(?m)(?<=[a-z])(?=[\"']?(?:$|, |\}))", add_token, text), "utf-8")
    assert not re.findall(rb"(?i).{0,80}zq7", documents.encode(auditing.collect(folder)))


def test_secret_that_starts_with_the_name_of_the_repository_changes_no_id(tmp_path):
    workflows = tmp_path / "my-org/DataPortal/.github/workflows"
    workflows.mkdir(parents=True)
    (workflows / "test.yml").write_text(
        "on: [push, pull_request]\nenv: {DB_PASS: DataPortal-x7Kq92mZ}\njobs:\n"
        "  ship: {if: github.event_name == 'push', runs-on: x, steps: [{run: 'zork deploy DataPortal-x7Kq92mZ'}]}\n"
        "  test: {runs-on: x, steps: [{run: pytest}]}\n"
    )
    (tmp_path / "auditor.yaml").write_text(
        "organization: my-org\nsources: {github_actions: {path: my-org/DataPortal/.github/workflows}}\n"
    )
    evidence = auditing.consistent_evidence(tmp_path)
    assert "my-org/DataPortal#test.yml (push, tag)/ship" in evidence.job
    assert "x7Kq92mZ" not in repr(list(evidence.job.values()))
