"""Which runs are official."""

import os

import pytest

from auditor.model.run import Document, Provenance, Run
from auditor.runs.store.origin import Audited, KnownCommits, decide_official, find_stray_runs, select_official
from tests.releases import runner

CRON = {"AUDITOR_JOB_NAME": "nightly"}
GOCDNEXT = {"GOCDNEXT": "true", "CI_BRANCH": "main"}
GITLAB = {"GITLAB_CI": "true", "CI_COMMIT_BRANCH": "main", "CI_DEFAULT_BRANCH": "main"}
JENKINS = {"JENKINS_URL": "https://ci.invalid", "BUILD_NUMBER": "3"}


@pytest.fixture
def clone(tmp_path):
    """A clone on `main`, whose origin also has the unmerged branch `fix`."""
    origin, clone = tmp_path / "origin", tmp_path / "clone"
    origin.mkdir()
    for name, text in {"a.yaml": "a\n", "README.md": "b\n", ".gitignore": "charts/\n"}.items():
        (origin / name).write_text(text)
    for command in (
        "init -b main",
        "add .",
        "commit -m a",
        "switch -c fix",
        "commit --allow-empty -m b",
        "switch main",
    ):
        runner.git(origin, *command.split())
    runner.git(tmp_path, "clone", "origin", "clone")
    return clone


@pytest.fixture
def find_reason(monkeypatch):
    """Return a function that returns why an audit of all YAML files in a folder is not official, or ""."""

    def find(folder, variables, rules=(), earlier=()):
        audited = Audited(folder, rules, list(folder.rglob("*.yaml")), ["release/*"])
        with monkeypatch.context() as patch:
            patch.setattr(os, "isatty", lambda _: False)
            patch.setattr(os, "environ", variables)
            provenance, objection = decide_official(audited, known=KnownCommits(earlier))
        assert provenance.official == (objection is None)
        return objection.reason if objection else ""

    return find


@pytest.mark.parametrize(
    ("variables", "reason"),
    [
        ({"LOGNAME": "ada"}, "only a job on the default branch saves runs, and no job is named"),
        ({"CI": "true"}, "the variable CI does not name a job"),
        ({"CI": "true", "KUBERNETES_SERVICE_HOST": "kubernetes.invalid"}, "the variable CI does not name a job"),
        ({"KUBERNETES_SERVICE_HOST": "kubernetes.invalid"}, ""),
        (CRON, ""),
        (GOCDNEXT, ""),
        (GOCDNEXT | {"CI_PULL_REQUEST_KEY": "9"}, "the job runs for a pull request"),
        (GOCDNEXT | {"CI_BRANCH": "fix"}, "the job runs for `fix`, and not for the default branch `main`"),
        (GITLAB, ""),
        (GITLAB | {"CI_MERGE_REQUEST_IID": "9"}, "the job runs for a pull request"),
        (
            GITLAB | {"CI_COMMIT_TAG": "main"},
            "the job runs for `refs/tags/main`, and not for the default branch `main`",
        ),
        (JENKINS, ""),
        (JENKINS | {"CHANGE_ID": "9"}, "the job runs for a pull request"),
    ],
)
def test_only_a_job_for_the_default_branch_is_official(clone, find_reason, variables, reason):
    assert find_reason(clone, variables) == reason


@pytest.mark.parametrize(
    ("variables", "is_official"),
    [
        ({}, True),
        ({"GITHUB_EVENT_NAME": "schedule", "GITHUB_EVENT_PATH": ""}, True),
        ({"GITHUB_EVENT_NAME": "pull_request_target"}, False),
        ({"GITHUB_EVENT_NAME": "merge_group"}, False),
        ({"GITHUB_REF": "refs/tags/main"}, False),
    ],
)
def test_events_of_github_actions(clone, find_reason, variables, is_official):
    job = runner.start_job(clone, clone.parent, 1, "workflow_dispatch")
    assert (find_reason(clone, job | variables) == "") == is_official


def test_job_that_checks_out_another_commit_is_not_official(clone, find_reason):
    job = runner.start_job(clone, clone.parent, 1, "issue_comment")
    runner.git(clone, "checkout", "--detach", "origin/fix")
    for variables in (job, CRON):
        assert find_reason(clone, variables) == "the checkout is not at the latest commit of the default branch `main`"


def test_workflow_stays_official_if_the_default_branch_has_moved_on(clone, find_reason):
    runner.git(clone, "update-ref", "refs/remotes/origin/main", "origin/fix")
    assert find_reason(clone, runner.start_job(clone, clone.parent, 1)) == ""


def test_commit_must_not_be_a_known_ancestor_of_the_last_official_one(clone, find_reason):
    head, child, unknown = (
        runner.git(clone, "rev-parse", "HEAD"),
        runner.git(clone, "rev-parse", "origin/fix"),
        "1" * 40,
    )
    stores = ([child], [head, unknown], [unknown], [child, head])
    assert [find_reason(clone, CRON, earlier=commits) == "" for commits in stores] == [False, False, True, True]


@pytest.mark.parametrize(("switch", "is_fault"), [("--detach origin/fix", True), ("fix", False)])
def test_job_with_another_commit_fails_unless_it_is_for_another_branch(clone, monkeypatch, switch, is_fault):
    runner.git(clone, "switch", *switch.split())
    monkeypatch.setattr(os, "environ", CRON)
    assert decide_official(Audited(clone))[1].is_fault == is_fault


def test_clone_of_only_another_branch_is_not_official(clone, find_reason):
    runner.git(clone.parent, "clone", "--single-branch", "--branch", "fix", "origin", "single")
    runner.git(clone.parent / "single", "remote", "set-url", "origin", runner.REMOTE)
    assert find_reason(clone.parent / "single", CRON) == "the default branch is unknown"


def test_workflow_on_main_with_a_shallow_checkout_of_another_branch_is_not_official(clone, find_reason):
    job = runner.start_job(clone, clone.parent, 1)
    runner.check_out(clone.parent / "origin", clone.parent / "shallow", "fix")
    assert find_reason(clone.parent / "shallow", job) == "the default branch is unknown"


def test_clone_that_cannot_be_compared_is_official_only_in_a_new_checkout_of_a_ci_system(clone, find_reason):
    job, tree = runner.start_job(clone, clone.parent, 1), runner.git(clone, "rev-parse", "HEAD^{tree}")
    (clone / ".git/objects" / tree[:2] / tree[2:]).unlink()
    assert (find_reason(clone, CRON).endswith("cannot be compared with Git"), find_reason(clone, job)) == (True, "")


def test_job_in_a_folder_without_git_is_official(tmp_path, find_reason):
    assert find_reason(tmp_path, CRON) == ""


@pytest.mark.parametrize(
    ("path", "content", "state"),
    [
        ("a.yaml", b"changed\n", "changed"),
        ("a.yaml", None, "deleted"),
        ("new.yaml", b"a\n", "added"),
        ("a.yaml", b"a\r\n", ""),
        ("README.md", b"not audited\n", ""),
        ("report.html", b"not audited\n", ""),
        ("charts/dependency.yaml", b"ignored\n", ""),
    ],
)
@pytest.mark.parametrize("is_below", [False, True], ids=["own clone", "folder of clones"])
def test_audited_files_must_be_committed(clone, find_reason, path, content, state, is_below):
    (clone / "charts").mkdir()
    (clone / "b.yaml").symlink_to("README.md" if content is None else "a.yaml")  # so that a file is still read
    (clone / path).unlink() if content is None else (clone / path).write_bytes(content)
    reason = find_reason(clone.parent if is_below else clone, CRON)
    assert reason.endswith(f"{path}` was {state} without a commit") if state else reason == ""


def test_ignored_file_with_rules_must_be_committed(clone, find_reason):
    (clone / "charts").mkdir()
    (clone / "charts/auditor.yaml").write_text("store: {keep: 1d}\n")
    assert find_reason(clone, CRON, [clone / "charts/auditor.yaml"]).endswith(
        "auditor.yaml` was added without a commit"
    )


@pytest.mark.parametrize(
    ("switch", "is_official"), [("fix", False), ("-c release/1", True), ("--detach origin/fix", True)]
)
def test_other_clones_must_not_be_on_an_unmerged_branch(clone, find_reason, switch, is_official):
    runner.git(clone, "switch", *switch.split())
    assert (find_reason(clone.parent, CRON) == "") == is_official


def test_sparse_checkout_and_filters_change_no_file(clone, find_reason):
    runner.git(clone, "config", "filter.unlock.smudge", "tr a A")
    runner.git(clone, "config", "filter.unlock.clean", "tr A a")
    (clone / ".git/info/attributes").write_text("a.yaml filter=unlock\n")
    (clone / "a.yaml").unlink()
    runner.git(clone, "checkout", "a.yaml")
    os.utime(clone / "a.yaml", (1e9, 1e9))  # Git trusts its index only for older files
    runner.git(clone, "update-index", "--refresh")
    runner.git(clone, "sparse-checkout", "set", "--no-cone", "/a.yaml")
    assert ((clone / "a.yaml").read_text(), (clone / "README.md").exists()) == ("A\n", False)
    assert find_reason(clone, CRON) == ""


def create_runs(*writers):
    """Return runs whose records do not state whether they are official. A writer is a provenance and a branch."""
    common = {"previous": "", "organization": "", "as_of": "", "written_at": "", "month": "", "policies": ""}
    common |= {"tool": {}, "exit_code": 0, "summary": {}, "evidence": Document(sha256="", tree="", head={})}
    return [
        Run(
            number=number,
            provenance=writer,
            report=Document(sha256="", tree="", head={"checkout": {"branch": branch}}),
            **common,
        )
        for number, (writer, branch) in enumerate(writers, 1)
    ]


NAMED, UNNAMED = Provenance(system="another scheduler", job="nightly"), Provenance(person="cron")
BY_HAND, EDITED = Provenance(system="GitHub Actions", person="ada"), Provenance(person="ada", uncommitted=True)


@pytest.mark.parametrize(
    ("writers", "official", "strays"),
    [
        ([(NAMED, "main"), (NAMED, "fix"), (NAMED, "main"), (BY_HAND, "fix"), (BY_HAND, "")], [1, 3], {2, 4, 5}),
        ([(BY_HAND, "main"), (BY_HAND, "fix")], [1], {2}),
        ([(UNNAMED, "main"), (EDITED, "main"), (NAMED, "main"), (UNNAMED, "main")], [3], {2, 4}),
        ([(UNNAMED, "main"), (EDITED, "main")], [], set()),
        ([(UNNAMED, "main"), (UNNAMED, "fix"), (NAMED, "main")], [3], {2}),
    ],
    ids=["other branches", "first day", "cron that gets a name", "personal store", "early run of a branch"],
)
def test_runs_of_earlier_releases_are_official_by_their_job_branch_and_files(writers, official, strays):
    runs = create_runs(*writers)
    assert ([run.number for run in select_official(runs)], find_stray_runs(runs)) == (official, strays)
