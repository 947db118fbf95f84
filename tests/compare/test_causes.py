"""The causes of a comparison, for real edits in a Git repository."""

import json
import shutil
from pathlib import Path

import msgspec
import pytest

from auditor.cli import run
from auditor.compare import Changes, Sides, compare
from auditor.policy.baseline import with_baseline
from auditor.reports import html, markdown, text
from auditor.reports.common import causes
from tests import answering
from tests.auditing import FIXTURES, collect, judge, library
from tests.benchmarks import bench_organization
from tests.helpers.repositories import git

PIPELINE = ".gocdnext/prod.yaml"
POLICY = "policies/controls/duties/gate_quorum.rego"
WAIVER = """waivers:
  - control: duties.gate_quorum
    subjects: [{subject}]
    items: [too-few-approvals]
    amount: 1
    reason: Only one approver is available.
    requested_by: sam
    approved_by: ada
    expires: {expires}
"""


class Repository:
    """A repository whose audits are compared."""

    def __init__(self, root: Path, audit=None):
        self.root, self.old = root, audit

    def audit(self):
        evidence = collect(self.root)
        return evidence, with_baseline(judge(evidence), evidence.known)

    def edit(self, file, old, new, title=""):
        """Replace a text, or append it if `old` is empty. With a title, commit the change."""
        content = (self.root / file).read_text()
        assert old in content
        (self.root / file).write_text(content.replace(old, new, 1) if old else content + new)
        if title:
            self.commit(title)

    def commit(self, title):
        git(self.root, "add", "-A")
        git(self.root, "commit", "-qm", title, "--author", "ana <ana@example.com>")

    def compare(self, renamed=None, **more):
        (old_evidence, old), (evidence, self.report) = self.old, self.audit()
        changes = Changes(old_evidence, evidence, renamed or {})
        comparison = compare(
            Sides(old, self.report, "run 1", renamed or {}, changes, root=self.root, current=True, **more)
        )
        explained = sorted(key for cause in comparison.causes for key in cause.results)
        assert explained == sorted(difference.key for difference in comparison.differences)
        return comparison


@pytest.fixture(scope="module")
def template(tmp_path_factory):
    root = tmp_path_factory.mktemp("causes") / "app"
    shutil.copytree(FIXTURES / "base/gocdnext-0.93", root)
    git(root, "init", "-qb", "main")
    git(root, "remote", "add", "origin", "https://user:hunter2@github.com/my-org/app")
    repository = Repository(root)
    repository.commit("Start")
    repository.old = repository.audit()
    return repository


@pytest.fixture
def repository(template, tmp_path):
    return Repository(shutil.copytree(template.root, tmp_path / "app"), template.old)


def summary(comparison):
    return {(cause.kind, cause.weakens, cause.commit and cause.commit.title) for cause in comparison.causes}


def test_each_change_of_the_rules_has_its_own_commit(repository):
    edits = {
        "parameter": ("", "controls:\n  parameters: {duties.gate_quorum: {minimum: 1}}\n"),
        "ignore": ("", "  ignore: [credentials.*]\n"),
        "advise": ("", "  advise: [duties.gate_quorum]\n"),
        "fail_on": ("", "fail_on: low\n"),
        "unknown": ("", "allow_unknown: [duties.*]\n"),
        "bypass": ("  hotfix_labels", "  bypass_actors: [bot]\n  hotfix_labels"),
        "machine": ("  hotfix_labels", "  machine_accounts: [bot]\n  hotfix_labels"),
        "secrets": (', "COSIGN_*"', ', "COSIGN_*", "KUBE_*"'),
    }
    for title, (old, new) in edits.items():
        repository.edit("auditor.yaml", old, new, title)
    comparison = repository.compare()
    assert summary(comparison) == {
        ("parameter", True, "parameter"),
        ("selection", True, "ignore"),
        ("selection", True, "advise"),
        ("selection", False, "fail_on"),
        ("selection", True, "unknown"),
        ("scope", True, "bypass"),
        ("scope", False, "machine"),
        ("scope", False, "secrets"),
    }
    by_title = {cause.commit.title: cause for cause in comparison.causes}
    cause = by_title["parameter"]
    line = f"`gate_quorum.minimum` changed from 2 to 1 in commit {cause.commit.id[:7]}, by ana (auditor.yaml:16)"
    assert causes.describe(cause) == line
    assert cause.commit.link == f"https://github.com/my-org/app/commit/{cause.commit.id}"
    assert len(by_title["ignore"].results) == len(comparison.differences) > 1
    for decides in (True, False):
        report = msgspec.structs.replace(
            repository.report, comparison=msgspec.structs.replace(comparison, decides=decides)
        )
        for page in (text.render(report), markdown.render(report), html.render(report)):
            assert "changed from 2 to 1 in commit" in page
            assert "hunter2" not in page


def test_a_removed_line_has_its_commit_and_an_uncommitted_change_has_none(repository):
    repository.edit(PIPELINE, "      required: 2\n", "", "Remove the quorum")
    repository.edit(PIPELINE, "", "# a comment\n", "Add a comment")
    repository.edit("auditor.yaml", "", "fail_on: critical\n")
    comparison = repository.compare()
    assert summary(comparison) == {("selection", True, None), ("file", False, "Remove the quorum")}
    cause = comparison.causes[1]
    assert (cause.file, cause.line) == (PIPELINE, 21)
    assert len(cause.results) > 1


@pytest.mark.parametrize(("depth", "title"), [(1, None), (2, None), (3, "Weaken")])
def test_a_shallow_clone_names_only_a_commit_whose_parent_it_has(repository, tmp_path, depth, title):
    repository.edit("auditor.yaml", "", "fail_on: critical\n", "Weaken")
    repository.edit("auditor.yaml", "", "# a comment\n", "Add a comment")
    git(tmp_path, "clone", "-q", f"--depth={depth}", repository.root.as_uri(), "clone/app")
    git(tmp_path / "clone/app", "remote", "set-url", "origin", "https://github.com/my-org/app")
    assert summary(Repository(tmp_path / "clone/app", repository.old).compare()) == {("selection", True, title)}


def test_a_repository_in_a_subfolder_has_its_own_commits(repository, tmp_path):
    (tmp_path / "auditor.yaml").write_text("sources:\n  gocdnext: {path: app/.gocdnext, version: '0.93'}\n")
    outer = Repository(tmp_path)
    outer.old = outer.audit()
    git(repository.root, "checkout", "-qb", "topic")
    repository.edit(PIPELINE, "required: 2", "required: 1", "Lower the quorum")
    git(repository.root, "checkout", "-q", "main")
    repository.edit("docs/releasing.md", "", "More.\n", "Document")
    git(repository.root, "merge", "-q", "--no-edit", "topic")
    (cause,) = outer.compare().causes
    assert (cause.file, cause.line, cause.commit.title) == (f"app/{PIPELINE}", 22, "Lower the quorum")
    assert cause.link.endswith(f"/{PIPELINE}#L22")


def test_one_commit_with_the_same_edit_in_several_files_is_one_cause(repository):
    for name in ("a", "b"):
        shutil.copytree(repository.root / ".gocdnext", repository.root / f"services/{name}/.gocdnext")
    repository.edit("auditor.yaml", "path: .gocdnext", "path: services/*/.gocdnext", "Add services")
    repository.old = repository.audit()
    for name in ("a", "b"):
        repository.edit(f"services/{name}/{PIPELINE}", "required: 2", "required: 1")
    repository.commit("Lower all")
    (cause,) = repository.compare().causes
    assert cause.text.endswith("(required: from `2` to `1`), and likewise in 1 other file")


def test_a_waiver_is_a_cause_when_it_is_added_with_its_finding_extended_or_widened(repository):
    repository.edit(PIPELINE, "required: 2", "required: 1")
    repository.edit("auditor.yaml", "", WAIVER.format(subject="my-org/app#prod/*", expires="2027-01-01"), "Waive")
    comparison = repository.compare()
    assert (comparison.causes[0].kind, comparison.causes[0].weakens) == ("waiver", True)
    assert comparison.causes[0].commit.title == "Waive"
    assert comparison.causes[0].results == [one.key for one in comparison.differences if one.change == "waived"] != []

    old = repository.report
    for values, words, weakens in (
        ({"expires": "2027-02-01"}, "was extended from 2027-01-01 to 2027-02-01", True),
        ({"subjects": ["my-org/*"]}, "was widened from `my-org/app#prod/*`", True),
        ({"subjects": ["my-org/app#prod/deploy*"]}, "was edited", False),
    ):
        new = msgspec.structs.replace(old, waivers=[msgspec.structs.replace(old.waivers[0], **values)])
        (cause,) = compare(Sides(old, new, "run 1")).causes
        assert (cause.text.endswith(words), cause.weakens) == (True, weakens)
    limited = msgspec.structs.replace(old, waivers=[msgspec.structs.replace(old.waivers[0], approvers=["stamp[bot]"])])
    assert [compare(Sides(*sides, "run 1")).causes[0].weakens for sides in ((limited, old), (old, limited))] == [
        True,
        False,
    ]


def test_an_expired_waiver_explains_the_findings_that_it_covered(repository):
    repository.edit(PIPELINE, "required: 2", "required: 1")
    repository.edit("auditor.yaml", "", WAIVER.format(subject="my-org/app#prod/*", expires="2026-11-25"))
    evidence, old = repository.audit()
    later = msgspec.structs.replace(evidence, as_of="2026-11-26T00:00:00Z")
    (cause,) = compare(Sides(old, judge(later), "run 1", changes=Changes(evidence, later, {}))).causes
    assert cause.kind == "time"
    assert cause.text.endswith("expired on 2026-11-25")
    assert {key[0] for key in cause.results} > {"duties.gate_quorum"}


def test_a_changed_policy_is_not_blamed_on_a_job(repository):
    repository.edit(PIPELINE, "required: 2", "required: 1")
    (old_evidence, old), (evidence, new) = repository.old, repository.audit()
    results = [result for result in new.results if result.control == "duties.gate_quorum"]
    results += [result for result in old.results if result.control != "duties.gate_quorum"]
    new = msgspec.structs.replace(new, results=results, gaps=old.gaps)
    policies = library().modules, {**library().modules, POLICY: library().modules[POLICY] + "\n_stricter := true\n"}

    alone = compare(Sides(old, new, "run 1", changes=Changes(evidence, evidence, {}), policies=policies))
    assert [(cause.kind, cause.weakens, cause.controls) for cause in alone.causes] == [
        ("policy", True, ["duties.gate_quorum"])
    ]
    assert alone.causes[0].results

    both = compare(Sides(old, new, "run 1", changes=Changes(old_evidence, evidence, {}), policies=policies))
    assert [(cause.kind, bool(cause.results)) for cause in both.causes] == [("policy", False), ("file", True)]
    assert (both.causes[1].file, both.causes[1].upgrade, both.exit_code) == (PIPELINE, "possibly", 1)


def test_a_policy_of_the_user_has_its_file_and_commit(repository):
    (repository.root / "ci/own/team").mkdir(parents=True)
    before, after = "package lib.team\n\nlimit := 1\n", "package lib.team\n\nlimit := 2\n"
    for title, content in (("Add", before), ("Raise", after)):
        (repository.root / "ci/own/team/lib.rego").write_text(content)
        repository.commit(title)
    evidence, report = repository.old
    evidence = msgspec.structs.replace(
        evidence, configuration=msgspec.structs.replace(evidence.configuration, policies=["ci/own"])
    )
    report = msgspec.structs.replace(report, checkout=None)
    policies = {"own/team/lib.rego": before}, {"own/team/lib.rego": after}
    changes = Changes(evidence, evidence, {})
    (cause,) = compare(
        Sides(report, report, "", {}, changes, policies=policies, root=repository.root, current=True)
    ).causes
    assert (cause.file, cause.line, cause.commit.title, cause.weakens) == ("ci/own/team/lib.rego", 3, "Raise", True)


def test_a_declared_rename_does_not_hide_or_replace_the_real_cause(repository):
    repository.edit("docs/db-migrations.md", "", "More.\n")
    repository.edit(".gocdnext/pr.yaml", "", "unknown_key: 1\n", "Add a key")
    repository.old = repository.audit()
    git(repository.root, "remote", "set-url", "origin", "https://github.com/my-org/shop")
    renamed = {"my-org/app": "my-org/shop"}
    assert repository.compare(renamed).causes == []
    assert {change.kind for change in Changes(repository.old[0], collect(repository.root), renamed).all_changes} <= {
        "repository"
    }
    repository.edit(PIPELINE, "required: 2", "required: 1", "Lower the quorum")
    comparison = repository.compare(renamed)
    assert summary(comparison) == {("file", False, "Lower the quorum")}
    assert {fact.field for difference in comparison.differences for fact in difference.facts} == {"required"}


def test_a_removed_document_is_not_blamed_on_a_changed_scope(repository):
    (repository.root / "docs/db-migrations.md").unlink()
    (repository.root / "migrations").mkdir()
    (repository.root / "migrations/001_a.sql").write_text("create table a (id int);\n")
    repository.edit("auditor.yaml", "[prod, production]", "[prod]")
    comparison = repository.compare()
    assert comparison.differences
    assert [cause.results for cause in comparison.causes if cause.kind == "scope"] == [[]]


def test_a_file_that_cannot_be_read_is_one_cause(repository):
    repository.edit(PIPELINE, "", "a: [\n", "Break the file")
    comparison = repository.compare()
    assert {cause.commit and cause.commit.title for cause in comparison.causes} == {"Break the file"}
    assert len(comparison.causes) == 1 < len(comparison.differences)


@pytest.mark.parametrize(
    ("old", "new", "more"),
    [
        (".gocdnext", "ci/.gocdnext", ""),
        ("charts/my-app", "deploy/app", "  helm: {charts: [{path: charts/my-app, rendered: rendered.yaml}]}\n"),
    ],
)
def test_a_moved_source_is_one_entry_with_its_fix(repository, old, new, more):
    (repository.root / "rendered.yaml").write_text("{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}\n")
    repository.edit("auditor.yaml", "", more, "Configure")
    repository.old = repository.audit()
    (repository.root / new).parent.mkdir()
    git(repository.root, "mv", old, new)
    repository.commit("Move")
    comparison = repository.compare()
    fix = f"In `auditor.yaml:{13 if more else 12}`, replace `{old}` with `{new}`."
    assert [(cause.kind, cause.fix, cause.commit.title) for cause in comparison.causes] == [("move", fix, "Move")]
    earlier = {gap.reason for gap in repository.old[1].gaps}
    assert {gap.hint for gap in repository.report.gaps if gap.reason not in earlier} == {fix}
    page = markdown.render(msgspec.structs.replace(repository.report, comparison=comparison))
    assert (page.partition("<details>")[0].count(fix), len(page.splitlines()) < 22) == (1, True)

    repository.old = repository.audit()
    repository.edit("auditor.yaml", f"path: {old}", f"path: {new}", "Follow")
    assert not any(cause.weakens for cause in repository.compare().causes)


def test_audit_diff_and_check_show_a_moved_source_once(repository, tmp_path, monkeypatch, capfd):
    def auditor(*arguments):
        run(list(arguments))
        return " ".join(capfd.readouterr().out.split())

    store = ("--store", str(tmp_path / "runs"))
    monkeypatch.chdir(repository.root)
    auditor("audit", "--offline", *store)
    git(repository.root, "switch", "-qc", "move")
    git(repository.root, "mv", ".gocdnext", "pipelines")
    repository.commit("Move")
    fix = "In `auditor.yaml:12`, replace `.gocdnext` with `pipelines`."
    details = auditor("audit", "--offline", "-v", *store)
    assert details.count(fix) == 1
    page = auditor("check", "--offline", "--base", "main")
    assert (page.count(fix), len(page) < 600) == (1, True)
    repository.edit("auditor.yaml", "path: .gocdnext", "path: pipelines")
    assert fix not in auditor("check", "--offline", "--base", "main")
    monkeypatch.chdir(tmp_path / "runs")
    page = auditor("diff", "1", "2", *store)
    assert (page.count(fix), "by ana" in page, len(page) < 600) == (1, True, True)


def test_secrets_reach_no_cause(repository):
    token = "ghp_" + "a1B2" * 9
    repository.edit("auditor.yaml", "[hotfix]", f"[hotfix]\n  releasers: [{token}]", f"Add {token}")
    (cause,) = repository.compare().causes
    assert cause.commit.title.startswith("Add")
    assert token not in json.dumps(msgspec.to_builtins(cause))


def test_a_value_that_changed_in_steps_has_the_commit_of_its_final_value(repository):
    repository.edit("auditor.yaml", "", "controls:\n  parameters: {duties.gate_quorum: {minimum: 3}}\n", "Three")
    repository.edit("auditor.yaml", "minimum: 3", "minimum: 4", "Four")
    repository.edit("auditor.yaml", "", "# a comment\n", "Comment")
    assert summary(repository.compare()) == {("parameter", False, "Four")}


def test_a_line_that_changed_in_steps_has_the_commit_of_its_final_text(repository):
    repository.edit(PIPELINE, "required: 2", "required: 3", "Three")
    repository.edit(PIPELINE, "required: 3", "required: 1", "One")
    repository.edit(PIPELINE, "", "# a comment\n", "Comment")
    assert summary(repository.compare()) == {("file", False, "One")}


def test_a_checkout_of_an_older_commit_is_not_blamed_on_that_commit(repository):
    repository.edit("auditor.yaml", "", "fail_on: low\n", "Strict")
    repository.old = repository.audit()
    git(repository.root, "reset", "-q", "--hard", "HEAD~")
    assert summary(repository.compare()) == {("selection", True, None)}


WORKFLOW = """on:
  push:
    branches: [main]
  pull_request:
jobs:
  build:
    runs-on: ubuntu-latest
    environment: production
    steps:
      - run: docker push ghcr.io/my-org/app:latest && kubectl apply -n prod -f app.yaml
      - uses: some/action@v1
"""


def with_workflow(root, text):
    """Return an audited repository with the workflow `main.yml`."""
    (root / ".github/workflows").mkdir(parents=True)
    (root / answering.NAME).write_text("{}")  # no server is contacted
    (root / ".github/workflows/main.yml").write_text(text)
    git(root, "init", "-qb", "main")
    git(root, "remote", "add", "origin", "https://github.com/my-org/app")
    repository = Repository(root)
    repository.commit("Start")
    repository.old = repository.audit()
    return repository


def test_a_renamed_job_that_still_fails_is_still_evaluated(tmp_path):
    repository = with_workflow(tmp_path, WORKFLOW)
    repository.edit(".github/workflows/main.yml", "  build:", "  compile:")
    repository.edit(".github/workflows/main.yml", "@v1", "@v2", "Rename")
    comparison = repository.compare()
    assert {one.change for one in comparison.differences if not one.is_question} == {"newly failing", "gone"}
    assert comparison.questions == ["organization#input/some/action"]


def test_the_edit_with_the_changed_value_has_the_commit_and_long_values_are_omitted(tmp_path):
    repository = with_workflow(tmp_path, WORKFLOW.replace("  pull_request:", "  workflow_dispatch:"))
    repository.edit(".github/workflows/main.yml", "jobs:", "  pull_request:\njobs:", "Trigger")
    repository.edit(".github/workflows/main.yml", "", "# a comment\n", "Comment")
    assert summary(repository.compare()) == {("file", False, "Trigger")}
    repository.edit(".github/workflows/main.yml", "ubuntu-latest", "ubuntu-24.04", "Runner")
    comparison = repository.compare()
    assert comparison.causes[0].commit.title == "Trigger"
    assert "{" not in comparison.causes[0].text


def test_an_added_workflow_has_the_commit_that_added_it(tmp_path):
    """Later commits edit the file. Its first pull request pipeline also makes a control of the repository fail."""
    repository = with_workflow(tmp_path, WORKFLOW.replace("  pull_request:\n", ""))
    (tmp_path / ".github/workflows/pr.yml").write_text(
        "on: pull_request\njobs:\n  test:\n    runs-on: ubuntu-latest\n    steps: [uses: some/action@v1, run: npm test]\n"
    )
    repository.commit("Add")
    repository.edit(".github/workflows/pr.yml", "@v1", "@v2", "Update")
    found = {key[0]: cause for cause in repository.compare().causes for key in cause.results}
    for cause in (found["digests.plugins_pinned"], found["pipelines.pr_validates"]):
        assert (cause.text, cause.commit.title) == ("`.github/workflows/pr.yml` was added", "Add")


@pytest.mark.parametrize(
    ("old", "new", "text"),
    [
        ("#     nist-800-53-r5: [", "#     nist-800-53-r5: [AC-1, ", ", with the same policy logic"),
        ("# title: ", "# title: Another\n#   title ", ", with the same policy logic"),
        ("#   severity: ", "#   severity: low # ", ": 1 control changed (`duties.gate_quorum`)"),
        ("\nfailures contains", "\n_unused contains", ": 1 control changed (`duties.gate_quorum`)"),
    ],
)
def test_another_build_is_one_cause_that_weakens_only_with_other_logic(template, old, new, text):
    evidence, report = template.old
    before = library().modules
    assert old in before[POLICY]
    after = {path: module.replace("#   risk: ", "#   risk: Reworded ") for path, module in before.items()}
    after[POLICY] = after[POLICY].replace(old, new, 1)
    reports = (msgspec.structs.replace(report, tool={"version": version}) for version in ("1.0", "1.1"))
    (cause,) = compare(Sides(*reports, "", changes=Changes(evidence, evidence, {}), policies=(before, after))).causes
    assert (cause.text, cause.weakens) == (f"`auditor` changed from 1.0 to 1.1{text}", "changed" in text)


def test_select_require_and_the_baseline_have_their_commits(repository):
    repository.edit("auditor.yaml", "", "controls:\n  require: [branches.*]\n", "Require")
    repository.old = repository.audit()
    repository.edit("auditor.yaml", "  require: [branches.*]\n", "  require: []\n", "Do not require")
    assert run(["baseline", "-q", str(repository.root)]) == 0
    repository.commit("Baseline")
    repository.edit("auditor.yaml", "", "  select: [credentials.*]\n", "Select")
    comparison = repository.compare()
    assert summary(comparison) == {("selection", True, title) for title in ("Do not require", "Baseline", "Select")}


@pytest.mark.parametrize("source", ["kubernetes: {manifests: [manifests]}", "registry: {}"])
def test_a_replaced_key_of_a_signer_weakens_the_rules(repository, source):
    (repository.root / answering.NAME).write_text("{}")  # no server is contacted
    (repository.root / "manifests").mkdir(exist_ok=True)
    (repository.root / "manifests/prod.yaml").write_text("apiVersion: v1\nkind: Namespace\nmetadata: {name: prod}\n")
    repository.edit("auditor.yaml", "sources:\n", f"sources:\n  {source}\n")
    keys = FIXTURES / "traps/kubernetes/D04-undeclared/keys/former.pub", FIXTURES / "demo/keys/cosign.pub"
    shutil.copy(keys[0], repository.root / "cosign.pub")
    repository.edit("auditor.yaml", "scope:\n", "scope:\n  signers: [{name: ci, public_key: cosign.pub}]\n", "Trust")
    repository.old = repository.audit()
    shutil.copy(keys[1], repository.root / "cosign.pub")
    repository.commit("Replace")
    comparison = repository.compare()
    assert summary(comparison) == {("scope", True, "Replace")}
    assert comparison.causes[0].text == "The trusted signer `ci` has another key"


@pytest.mark.parametrize(("every", "weakens"), [("7d", True), ("12h", False)])
def test_a_longer_interval_between_runs_weakens_the_rules(repository, every, weakens):
    repository.edit("auditor.yaml", "", "store: {place: runs, every: 24h}\n", "Audit every night")
    repository.old = repository.audit()
    repository.edit("auditor.yaml", "24h", every, "Change the schedule")
    [cause] = repository.compare().causes
    assert (cause.text, cause.weakens) == (f"`store.every` changed from 24h to {every}", weakens)
    assert cause.commit.title == "Change the schedule"


def test_a_removed_repository_is_no_resolved_gap(tmp_path):
    repository = Repository(bench_organization.create(tmp_path / "organization", 2))
    repository.old = repository.audit()
    shutil.rmtree(repository.root / "services/s00001")
    texts = [cause.text for cause in repository.compare().causes]
    assert "`my-org/s00001` is no longer part of the audit" in texts
    assert not [text for text in texts if "gap" in text]
