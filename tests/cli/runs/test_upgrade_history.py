"""`history`, `diff`, notifications and the evidence bundle tell an upgrade from a change, and agree on it."""

import hashlib
import json
import shutil
import zipfile
from pathlib import Path

import pytest

from auditor.policy import assemble
from auditor.runs.assessment.assessing import Options, assess
from auditor.runs.store import NewRun, Store
from tests import auditing
from tests.api.notify.receivers import SECRET, Receiver
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.helpers.repositories import git

# ruff: noqa: F811

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("any_audit_saves")]

STORED = auditing.FIXTURES / "formats/670273b7"
SOC2 = "soc2-tsc-2017-2022"
FAILING = {"newly failing", "worse"}
UNSIGNED = ("signatures.release_signs_digest", "design", "my-org/shop#site.yml/deploy")
"""A finding that only this version detects."""
BY_TAG = ("digests.deploy_by_digest", "design", "my-org/shop#deploy.yml (tag)/deploy")
"""A finding that only the earlier version detects."""
INJECTION = (
    '      - run: echo "${{ github.event.pull_request.title }}"\n        env: {T: "${{ secrets.FLY_API_TOKEN }}"}\n'
)


class Shop:
    """A repository whose run store has one run of an earlier release. The current folder is the repository."""

    def __init__(self, auditor, webhook):
        self.auditor, self.webhook, self.day = auditor, webhook, 24

    def edit(self, name, old, new):
        text = Path(name).read_text()
        assert old in text
        Path(name).write_text(text.replace(old, new, 1))
        self.commit("Edit")

    def commit(self, title):
        git(Path(), "add", ".")
        git(Path(), "commit", "-qm", title)

    def change_response(self, request, change):
        """Let a function edit the recorded JSON response to a request."""
        records = ((path, json.loads(path.read_text())) for path in Path("../answers/requests").iterdir())
        path, record = next(pair for pair in records if pair[1]["request"].partition("?")[0] == f"GET {request}")
        body = json.loads(Path("../answers/bodies", record["sha256"]).read_text())
        change(body)
        data = json.dumps(body).encode()
        record["sha256"] = hashlib.sha256(data).hexdigest()
        Path("../answers/bodies", record["sha256"]).write_bytes(data)
        path.write_text(json.dumps(record))

    def be_active(self):
        """Make the changes of an ordinary day, none of which changes a result."""
        self.edit("README.md", "Shop", "The shop")
        self.edit(".github/workflows/site.yml", "on:", "# Deploys the site.\non:")
        self.change_response("/repos/my-org/shop", lambda body: body.update(pushed_at="2026-11-25T09:00:00Z"))

    def run(self):
        """Add a run, and return its report."""
        self.day += 1
        time = f"2026-11-{self.day}T14:30:00Z"
        return self.read("audit", "--replay", "../answers", "--as-of", time)

    def read(self, *command):
        return json.loads(self.auditor(*command, "--format", "json").out)

    def deviations(self, first=1):
        """Return the deviations of the assessor's report by their results."""
        store = Store("../store")
        controls = assess(store, store.runs()[first - 1 :], Options(framework=SOC2)).controls
        return {
            (name, test.aspect, where.subject): deviation
            for name, control in controls.items()
            for test in control.tests
            for deviation in test.deviations
            for where in deviation.subjects
        }

    def agreed_findings(self):
        """Add a run. Return the role of the upgrade for each new finding, after all views agreed on it."""
        report = self.run()
        roles = list_roles(report["comparison"]["differences"])
        assert list_roles(self.read("diff", "1", "2")["comparison"]["differences"]) == roles
        assert list_roles(self.read("history")["news"]) == roles
        began = {key: one for key, one in self.deviations().items() if one.first.run == 2}
        assert {key: one.causes[0].upgrade or None for key, one in began.items()} == {
            key: role for key, role in roles.items() if SOC2 in report["controls"][key[0]]["frameworks"]
        }
        assert [key for key, one in began.items() if roles[key] and one.earlier is not None] == []
        enforced = [role for key, role in roles.items() if report["controls"][key[0]].get("enforced", True)]
        (message,) = self.webhook.got
        regressions = len(enforced) - enforced.count("only")
        assert (message.get("detected", 0), message["failing"] + message["worse"]) == (
            enforced.count("only"),
            regressions,
        )
        assert any(line["effect"] == "findings" for line in message["causes"]) == bool(regressions)
        assert self.auditor("diff", "1", "2").code == int(bool(regressions))
        return roles


def list_roles(entries):
    failing = (entry for entry in entries if entry["change"] in FAILING)
    return {(entry["control"], entry["aspect"], entry["subject"]): entry.get("upgrade") for entry in failing}


def of_team(roles):
    return {(key[0], role) for key, role in roles.items() if role != "only"}


@pytest.fixture
def shop(auditor, monkeypatch):
    shutil.unpack_archive(STORED / "upgrade.zip")
    with zipfile.ZipFile(STORED / "project.zip") as project:
        project.extractall(members=[name for name in project.namelist() if name.startswith("answers/")])
    monkeypatch.chdir("shop")
    for role in ("AUTHOR", "COMMITTER"):  # these give the commit of the stored run
        for name, value in {"NAME": "ana", "EMAIL": "ana@example.com", "DATE": "2026-11-20T10:00:00Z"}.items():
            monkeypatch.setenv(f"GIT_{role}_{name}", value)
    git(Path(), "init", "-qb", "main")
    git(Path(), "remote", "add", "origin", "https://github.com/my-org/shop.git")
    webhook = Receiver()
    monkeypatch.setenv("AUDITOR_NOTIFY_URL", webhook.url + SECRET)
    monkeypatch.setenv("AUDITOR_NOTIFY_FORM", "json")
    shop = Shop(auditor, webhook)
    shop.commit("Start")
    yield shop
    webhook.close()


def test_an_upgrade_on_an_ordinary_day_is_no_regression_and_no_fix(shop):
    shop.be_active()
    roles = shop.agreed_findings()
    assert (roles[UNSIGNED], of_team(roles)) == ("only", set())
    (line,) = shop.webhook.got[0]["causes"]
    assert (line["upgrade"], line["worst"]["upgrade"], shop.webhook.got[0]["fixed"]) == ("only", "only", 0)
    assert shop.deviations()[BY_TAG].correction.kind == "rules changed"
    for command in (["history"], ["diff", "1", "2"], ["diff", "1", "2", "--format", "markdown"]):
        text = " ".join(shop.auditor(*command).out.split())
        assert "differ only because of the version" in text
        assert [
            words for words in ("new finding", "fixed finding", "incomplete", "scope.production") if words in text
        ] == []
    later = shop.deviations(first=2)
    assert (len(later[UNSIGNED].causes), later["branches.no_bypass", "implementation", "my-org/shop@main"].causes) == (
        1,
        [],
    )
    assert "<failure" not in shop.auditor("diff", "1", "2", "--format", "junit").out
    shop.run()
    assert len(shop.webhook.got) == 1


def test_an_edit_on_the_day_of_an_upgrade_is_a_regression(shop):
    shop.be_active()
    shop.edit(".github/workflows/test.yml", "on: pull_request", "on: pull_request_target")
    shop.edit(".github/workflows/test.yml", "      - run: pytest\n", INJECTION)
    roles = shop.agreed_findings()
    assert roles[UNSIGNED] == "only"
    assert ("pipelines.pr_never_publishes", None) in of_team(roles)
    assert shop.auditor("export", "-o", "../bundle.zip").code == 0
    with zipfile.ZipFile("../bundle.zip") as bundle:
        assert "do not prove that it was absent" in bundle.read("index.html").decode()
    checks = {check["what"]: check["state"] for check in shop.read("verify", "../bundle.zip")["checks"]}
    assert "failed" not in checks.values()


def test_a_changed_setting_on_the_day_of_an_upgrade_is_a_regression(shop):
    def allow_force_pushes(ruleset):
        ruleset["rules"] = [rule for rule in ruleset["rules"] if rule["type"] != "non_fast_forward"]

    shop.change_response("/repos/my-org/shop/rulesets/41", allow_force_pushes)
    shop.change_response(
        "/repos/my-org/shop/rules/branches/main",
        lambda rules: rules.remove(next(rule for rule in rules if rule["type"] == "non_fast_forward")),
    )
    shop.change_response(
        "/repos/my-org/shop/branches/main/protection", lambda it: it["allow_force_pushes"].update(enabled=True)
    )
    roles = shop.agreed_findings()
    assert roles[UNSIGNED] == "only"
    assert of_team(roles) == {("branches.no_force_push", "possibly")}


def test_without_the_older_commit_an_edited_file_may_be_the_cause(shop):
    shop.be_active()
    git(Path(), "checkout", "-q", "--orphan", "other")
    shop.commit("Squash")
    git(Path(), "branch", "-qM", "main")
    git(Path(), "reflog", "expire", "--expire=now", "--all")
    git(Path(), "gc", "-q", "--prune=now")
    assert shop.agreed_findings()[UNSIGNED] == "possibly"
    assert "the other version of `auditor`" in " ".join(shop.auditor("history").out.split())


def test_a_changed_parameter_on_the_day_of_an_upgrade_is_a_regression(shop):
    shop.edit("auditor.yaml", "store:", "controls: {parameters: {branches.approvals_required: {minimum: 5}}}\nstore:")
    roles = shop.agreed_findings()
    assert (roles[UNSIGNED], of_team(roles)) == ("only", {("branches.approvals_required", None)})


def test_a_downgrade_and_two_reports_follow_the_same_rule(shop):
    shop.run()
    for number in "12":
        shop.auditor("report", number, "--format", f"json=../{number}.json")
    # The earlier release also recorded titles. Two reports have no facts, so any other response is a possible cause.
    old, new = (json.loads(Path(f"../{number}.json").read_text()) for number in "12")
    hashes = {source["uri"]: source["sha256"] for source in old["sources"].values()}
    for source in (each for each in new["sources"].values() if "/graphql#" in each["uri"]):
        source["sha256"] = hashes.get(source["uri"], source["sha256"])
    Path("../2.json").write_text(json.dumps(new))
    for sides, key in ((["2", "1"], BY_TAG), (["../1.json", "../2.json"], UNSIGNED)):
        comparison = shop.read("diff", *sides)["comparison"]
        roles = list_roles(comparison["differences"])
        assert (roles[key], of_team(roles), comparison["exit_code"]) == ("only", set(), 0)


def test_a_run_without_the_decision_is_compared_again(shop):
    """Earlier releases did not record it."""
    expected = list_roles(shop.run()["comparison"]["differences"])
    store = Store("../store")
    run = store.run(2)
    documents = {"evidence": store.evidence(run), "report": store.report(run), "policies": store.policies(run)}
    Path("../store/runs/00000002.json").unlink()
    store.add(NewRun(**documents, evidence_sha256="", report_sha256=""))
    assert (list_roles(shop.read("history")["news"]), expected[UNSIGNED]) == (expected, "only")


def test_a_renamed_resource_keeps_its_deviation(shop, monkeypatch):
    shop.run()
    git(Path(), "mv", ".github/workflows/site.yml", ".github/workflows/www.yml")
    shop.commit("Rename")
    monkeypatch.setattr(assemble, "full_version", lambda: "9.0.0")
    shop.run()
    deviations = shop.deviations()
    renamed = deviations[*UNSIGNED[:2], "my-org/shop#www.yml/deploy"]
    assert (UNSIGNED in deviations, renamed.first.run, renamed.last.run) == (False, 2, 3)
    assert list_roles(shop.read("history")["news"]) == {}
