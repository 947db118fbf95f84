"""Waivers and baselines accept what they record, whatever the messages are."""

import json
import re
import shutil
from pathlib import Path

import pytest
from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.extents import Extent, find_excess
from auditor.cli import run
from auditor.model.configuration import Known, WaiverSpec
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.place import At
from auditor.policy import run_shards
from auditor.policy.fold import Failure
from auditor.reports import json as json_report
from auditor.runs.anonymize import anonymize
from tests import auditing
from tests.helpers.repositories import git

FILE, BASELINE, DEPLOY = Path("auditor.yaml"), Path("auditor-baseline.yaml"), Path(".github/workflows/deploy.yml")
WORKFLOW = """\
on: push
jobs:
  deploy:
    runs-on: ubuntu-latest
    environment: production
    steps:
      - uses: other/login@v1
      - run: kubectl set image -n production deployment/web web=ghcr.io/my-org/web:latest
"""
PINNED = "digests.plugins_pinned"
APPROVAL = ("--reason", "Until Q3", "--requested-by", "ana", "--approved-by", "ben")
UNBOUNDED = re.compile(r"    (count|amount): .*\n|    items:.*\n(      - .*\n)*")


@pytest.fixture(autouse=True)
def repository(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    git(tmp_path, "init", "-q", "-b", "main")
    DEPLOY.parent.mkdir(parents=True)
    DEPLOY.write_text(WORKFLOW, encoding="utf-8")


def edit(file, old, new):
    text = file.read_text(encoding="utf-8")
    assert old in text
    file.write_text(text.replace(old, new, 1), encoding="utf-8")


def audit(capfd, control=PINNED, *options):
    """Return the exit code and both streams without line breaks."""
    capfd.readouterr()
    code = run(["audit", "--offline", "--fail-on", "low", "--control", control, *options])
    return code, " ".join("".join(capfd.readouterr()).split())


def accept(kind):
    arguments = ["waive", "1", *APPROVAL] if kind == "waiver" else ["baseline", "--problem", "1"]
    assert run([*arguments, "--offline", "--control", PINNED]) == 0
    return FILE if kind == "waiver" else BASELINE


@pytest.mark.parametrize("kind", ["waiver", "baseline"])
def test_another_item_fails_and_is_named(kind, capfd):
    accept(kind)
    edit(DEPLOY, "      - uses: other/login@v1", "      - run: date\n      - uses: other/login@v2")
    assert audit(capfd)[0] == 0
    edit(DEPLOY, "other/login", "third/login")
    for name in ("text", "markdown", "html", "json"):
        code, output = audit(capfd, PINNED, "--format", name)
        assert code == 1
        assert re.search(rf"the {kind}: (`|<code>)?third/", output), name


@pytest.mark.parametrize(
    ("kind", "command"),
    [("waiver", "upgrade"), ("waiver", "waive --narrow"), ("baseline", "upgrade"), ("baseline", "baseline --upgrade")],
)
def test_an_entry_without_items_accepts_none_until_it_is_upgraded(kind, command, capfd):
    file = accept(kind)
    unbounded = UNBOUNDED.sub("", file.read_text(encoding="utf-8")) + "# Ours\n"
    file.write_text(unbounded, encoding="utf-8")
    code, output = audit(capfd)
    assert (code, "run `auditor upgrade`" in output) == (1, True)
    assert run([*command.split(), "--offline"]) == 0
    assert UNBOUNDED.sub("", file.read_text(encoding="utf-8")) == unbounded
    assert audit(capfd)[0] == 0
    edit(DEPLOY, "other/login", "third/login")
    assert audit(capfd)[0] == 1


@pytest.mark.parametrize("command", [["baseline", "--problem", "1"], ["waive", "1", *APPROVAL]])
def test_a_report_with_an_amount_keeps_its_hash_when_it_is_read(command, capfd):
    """Otherwise, `auditor verify` rejects each bundle with such a run."""
    DEPLOY.unlink()
    shutil.copytree(auditing.FIXTURES / "base/flow/.gocdnext", ".gocdnext")
    edit(Path(".gocdnext/prod.yaml"), "required: 2", "required: 1")
    options = ["--offline", "--control", "duties.gate_quorum"]
    assert run([*command, *options]) == 0
    run(["audit", *options, "--format", "json=report.json"])
    written = Path("report.json").read_bytes()
    assert written.count(b'"amount"') > 1
    assert json_report.render(json_report.decode(written)).encode() == written
    edit(BASELINE if BASELINE.exists() else FILE, "amount: 1", "amount: .inf")
    assert run(["audit", *options]) == 2
    assert "amount must be a number, not `.inf`" in capfd.readouterr().err


@pytest.mark.parametrize(("old", "new"), [("    items:\n", "    items:\n      - third/login\n"), (UNBOUNDED, "")])
def test_a_change_that_widens_the_baseline_fails_the_check(old, new, tmp_path, capfd):
    accept("baseline")
    git(tmp_path, "add", ".")
    git(tmp_path, "commit", "-qm", "Add a baseline")
    BASELINE.write_text(re.sub(old, new, BASELINE.read_text(encoding="utf-8")), encoding="utf-8")
    assert run(["check", "--offline", "--base", "main", "--control", PINNED]) == 1
    assert "the baseline accepts more" in " ".join(capfd.readouterr().out.split())


def test_a_secret_that_replaces_the_accepted_one_fails(capfd):
    control = "credentials.workload_identity"
    edit(DEPLOY, "    steps:", "    env: {KUBECONFIG: '${{ secrets.WEB_KUBECONFIG }}'}\n    steps:")
    assert run(["waive", "1", *APPROVAL, "--offline", "--control", control]) == 0
    edit(DEPLOY, "WEB_KUBECONFIG", "ADMIN_KUBECONFIG")
    code, output = audit(capfd, control)
    assert (code, "the waiver: `ADMIN_KUBECONFIG`" in output) == (1, True)


@pytest.mark.parametrize("line", ["items:", "count:", "count: -1", f"amount: {10**30}", "items: ['']", "items: [a: b]"])
@pytest.mark.parametrize(
    ("file", "text"),
    [(FILE, "waivers:\n  - subject: a"), (BASELINE, "known:\n  - subject: a\n    since: 2026-01-01\n    findings: []")],
)
def test_an_invalid_bound_is_an_error_with_its_line_and_a_hint(file, text, line, capfd):
    file.write_text(f"{text}\n    control: {PINNED}\n    {line}\n", encoding="utf-8")
    assert run(["audit", "--offline"]) == 2
    message, hint = capfd.readouterr().err.splitlines()
    assert (f"{file}:{len(text.splitlines()) + 2}: " in message, bool(hint)) == (True, True)


def test_an_entry_with_another_message_is_not_narrowed():
    accept("baseline")
    BASELINE.write_text(UNBOUNDED.sub("", BASELINE.read_text(encoding="utf-8")), encoding="utf-8")
    edit(DEPLOY, "other/login", "third/login")
    assert run(["baseline", "--upgrade", "--offline"]) == 0
    assert "third" not in BASELINE.read_text(encoding="utf-8")


def test_the_wording_of_messages_decides_nothing(monkeypatch, capfd):
    assert run(["baseline", "--offline"]) == 0
    before, read = json.loads(audit(capfd, "*", "--format", "json")[1]), run_shards._failure
    monkeypatch.setattr(
        run_shards, "_failure", lambda item: replace(read(item), message=f"{item['message']} See `a` and `b`.")
    )
    after = json.loads(audit(capfd, "*", "--format", "json")[1])
    assert "See `a`" in str(after["results"])
    assert {entry["state"] for entry in after["known"]} == {"known"}
    assert after["exit_code"] == before["exit_code"]


@pytest.mark.parametrize(("before", "after", "code"), [(30, 95, 1), (95, 30, 0)])
def test_a_higher_first_weight_fails_the_check(before, after, code, tmp_path, capfd):
    shutil.copytree(Path(__file__).parents[3] / "fixtures/base/rollouts", tmp_path, dirs_exist_ok=True)
    file = next(
        path for path in sorted(tmp_path.rglob("*.yaml")) if re.search(r"setWeight: \d", path.read_text("utf-8"))
    )
    file.write_text(re.sub(r"setWeight: \d+", f"setWeight: {before}", file.read_text("utf-8"), count=1), "utf-8")
    git(tmp_path, "add", ".")
    git(tmp_path, "commit", "-qm", "Add a rollout")
    edit(file, f"setWeight: {before}", f"setWeight: {after}")
    assert run(["check", "--offline", "--base", "main", "--fail-on", "low"]) == code
    assert ("New: an amount of 95 instead of 30." in " ".join(capfd.readouterr().out.split())) == bool(code)


@pytest.mark.parametrize(
    ("accepted", "found", "new"),
    [
        (["role admin"], ["role admin: always"], None),
        (["role admin"], ["role admin: always", "role admin: without a record"], "`role admin: without a record`"),
        (["role admin: checks"], ["role admin: checks", "role admin: always"], "`role admin: always`"),
        (["role admin"], ["role admins: always", "role admins: checks"], "`role admins`"),
        (["app bot: checks"], ["app 7: checks"], None),
        (["app bot: checks"], ["app 7: always"], "`app 7: always`"),
        (["app bot: checks"], ["app 7: checks", "app 8: checks"], "`app 8: checks`"),
        (["app bot: checks"], ["app bot: checks", "app 7: checks"], "`app 7: checks`"),
        (["app bot: checks"], ["team 7: checks"], "`team 7: checks`"),
        (["app bot: checks"], UNSET, "1 further finding"),
    ],
)
def test_items_include_their_parts_and_actors_without_a_name(accepted, found, new):
    excess = find_excess(Extent(frozenset(accepted)), [Failure("s", "", At(source=""), items=found)])
    assert (excess and excess.text) == new


def test_a_public_document_contains_no_name_of_an_item():
    waiver = WaiverSpec(control="branches.no_bypass", subject="a", items=["user dana: always", "team ops: always"])
    entry = Known(control=PEOPLE_CONTROL, subject="a", since="", findings=[], items=["cluster a: bypass by user dana"])
    evidence = auditing.collect(Path.cwd())
    public = anonymize(
        replace(evidence, known=[entry], configuration=replace(evidence.configuration, waivers=[waiver]))
    )
    items = [*public.configuration.waivers[0].items, *public.known[0].items]
    assert "dana" not in str(items)
    assert "team ops: always" in items
