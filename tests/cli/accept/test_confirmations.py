"""The commands with a confirmation, and a mock of GitHub."""

import csv
import io
import json
import re
import zipfile
import zlib
from textwrap import dedent

import pytest

from auditor.cli import run
from auditor.model.control import PEOPLE_CONTROL
from tests.compare.check.clones import commit, edit
from tests.helpers.repositories import git
from tests.helpers.workflows import write_file
from tests.policy.confirming import fill_in
from tests.servers.github import compliant, history
from tests.servers.github.environments import Environment
from tests.servers.github.server import GitHub

pytestmark = pytest.mark.usefixtures("any_audit_saves")

QUESTION = "my-org#input/acme/notify"
WORKFLOW = """\
on: {push: {branches: [main]}}
permissions: {contents: read}
jobs:
  deploy:
    runs-on: ubuntu-24.04
    environment: production
    steps:
      - uses: acme/notify@main
      - run: echo "$CONFIG" > config && helm upgrade pay ./chart --namespace prod --kubeconfig config
        env: {CONFIG: "${{ secrets.PROD_KUBECONFIG }}"}
"""


@pytest.fixture(scope="module")
def github():
    world = compliant.world()
    pay = world.repositories["my-org/pay"]
    pay.environments = [Environment("production", 71, refs=["main"])]
    pay.stored["secrets", "production"] = {"PROD_KUBECONFIG": ""}
    history.people(world, "yan", "zoe")
    world.organizations["my-org"].members |= {"yan", "zoe"}
    with GitHub(world) as server:
        yield server


@pytest.fixture
def pay(tmp_path, monkeypatch, github):
    root = tmp_path / "pay"
    write_file(root, ".github/workflows/deploy.yml", WORKFLOW)
    sources = f"repository: {{}}, github_actions: {{}}, github: {{repositories: [my-org/pay], api_url: '{github.url}'}}"
    controls = "controls: {select: [duties.two_people_at_least, audit.waivers_sound]}"
    write_file(root, "auditor.yaml", f"organization: my-org\n{controls}\nsources: {{{sources}}}\n")
    git(root, "init", "-q", "-b", "main")
    git(root, "remote", "add", "origin", "https://github.com/my-org/pay.git")
    commit(root, "Begin")
    monkeypatch.chdir(root)
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    return root


@pytest.fixture
def auditor(capfd):
    def run_command(*arguments, day="2026-11-24"):
        capfd.readouterr()
        code = run([*map(str, arguments), *(["--as-of", f"{day}T14:30:00Z"] if day else [])])
        return code, "".join(capfd.readouterr())

    return run_command


def append(root, text):
    with (root / "auditor.yaml").open("a") as file:
        file.write(text)


def paste_confirmation(root, auditor):
    printed = re.search(r"(?ms)^ *confirmations:$.*?expires: \S+$", auditor("explain", "Q1")[1])
    append(root, fill_in(dedent(printed[0])).replace("_by: ada", "_by: zoe").replace("_by: bo", "_by: yan") + "\n")


def read_rows(data):
    return list(csv.DictReader(io.StringIO(data.decode("utf-8-sig"))))


def flatten(result):
    return result[0], " ".join(result[1].split())


def test_the_printed_confirmation_settles_stored_evidence(pay, auditor, tmp_path):
    evidence, sarif = tmp_path / "evidence.json", tmp_path / "report.sarif"
    auditor("collect", "-o", evidence)
    assert auditor("evaluate", evidence, day="")[0] == 3

    paste_confirmation(pay, auditor)

    assert auditor("evaluate", evidence, "-c", "auditor.yaml", "--format", f"sarif-github={sarif}", day="")[0] == 0
    assert json.loads(sarif.read_text())["runs"][0]["results"] == []
    assert auditor("audit", day="2027-11-24")[0] == 3


def test_a_change_cannot_confirm_its_own_question(pay, auditor):
    edit(pay / ".github/workflows/deploy.yml", "acme/notify@main", "acme/notify@" + "a" * 40)
    commit(pay, "Pin the action")
    edit(pay / ".github/workflows/deploy.yml", "a" * 40, "main")
    paste_confirmation(pay, auditor)

    code, output = flatten(auditor("check", "--base", "HEAD"))
    assert (code, f"the question {QUESTION}: confirmed until" in output) == (1, True), output
    assert "1 new unknown result" in output

    commit(pay, "Confirm the question")
    edit(pay / ".github/workflows/deploy.yml", "    steps:\n", "    steps:\n      - run: echo start\n")
    assert auditor("check", "--base", "HEAD")[0] == 0

    edit(pay / ".github/workflows/deploy.yml", "notify@main", "notify@next")
    code, output = flatten(auditor("check", "--base", "HEAD"))
    assert (code, "lapsed" in output) == (3, True), output


@pytest.mark.slow
def test_the_bundle_lists_a_confirmation_with_its_period(pay, auditor, tmp_path):
    append(pay, "store: {place: ../runs}\n")
    auditor("audit", day="2026-11-24")
    paste_confirmation(pay, auditor)
    assert [auditor("audit", day=day)[0] for day in ("2026-11-25", "2026-11-26")] == [0, 0]
    output = flatten(auditor("history", day="2026-11-26"))[1]
    assert f"The confirmation of `{QUESTION}`" in output, output

    for options in ([], ["--pseudonyms"]):
        bundle = tmp_path / f"evidence{len(options)}.zip"
        code, output = auditor("export", "--framework", "soc2", "-o", bundle, *options, day="")
        assert code == 0, output
        output = flatten(auditor("verify", bundle, day=""))[1]
        assert "were derived again, and match" in output, output
        with zipfile.ZipFile(bundle) as archive:
            files = {name: archive.read(name) for name in archive.namelist()}
        [row], [result] = (read_rows(files[path]) for path in ("tables/confirmations.csv", f"csv/{PEOPLE_CONTROL}.csv"))
        assert (row["Question"], row["First run"], row["Last run"]) == (QUESTION, "2", "3")
        assert result["Result"] == "unknown"
        contents = [
            zlib.decompress(data) if name.startswith("store/contents/") else data for name, data in files.items()
        ]
        assert any(re.search(rb"(?i)\b(zoe|yan)\b", data) for data in contents if data[:2] != b"PK") == (not options)
