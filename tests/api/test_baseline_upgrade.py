"""`auditor baseline --upgrade`. A file without some findings stands for the baseline of an earlier version."""

import shlex
from pathlib import Path

import pytest
from msgspec.structs import replace

from auditor import api
from auditor.api.baseline_upgrade.entries import keep_unfixed, merge
from auditor.cli import run
from auditor.config import baseline
from auditor.config.editing import replace_entries
from auditor.model.configuration import Known
from auditor.model.control import PEOPLE_CONTROL
from auditor.reports import html, markdown, text
from auditor.version import full_version
from tests.compare.check.clones import commit, edit
from tests.helpers.repositories import git
from tests.reports import minimal
from tests.servers.github import compliant
from tests.servers.github.server import GitHub

CONTROL = "digests.plugins_pinned"
SETTINGS = f"organization: my-org\nfail_on: low\ncontrols: {{select: [{CONTROL}]}}\n"
FILE, CONFIG = Path(baseline.NAME), Path("auditor.yaml")
SINCE = "2026-01-05"


@pytest.fixture(autouse=True)
def shop(tmp_path, monkeypatch):
    """Create a repository whose workflow `a` has a finding, and change to its folder."""
    folder = create_clone(tmp_path / "shop")
    monkeypatch.chdir(folder)
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    CONFIG.write_text(SETTINGS)
    save()
    return folder


def create_clone(folder):
    folder.mkdir(parents=True)
    git(folder, "init", "-q", "-b", "main")
    git(folder, "remote", "add", "origin", f"https://github.com/my-org/{folder.name}.git")
    write_workflow("a", "one/login@v1", folder=folder)
    return folder


def write_workflow(name, *actions, folder=Path()):
    steps = [*({"uses": action} for action in actions), {"run": "kubectl apply -n production -f web.yaml"}]
    path = folder / f".github/workflows/{name}.yml"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"on: push\njobs: {{deploy: {{runs-on: a, environment: production, steps: {steps}}}}}\n")


def save(folder=Path()):
    commit(folder, "change")
    return git(folder, "rev-parse", "HEAD").strip()


def entry(name, *messages, **fields):
    fields = {"control": CONTROL, "since": SINCE} | fields
    return Known(subject=f".#{name}.yml/deploy", findings=list(messages or ["Earlier wording."]), **fields)


def write_earlier(*entries):
    FILE.write_text(baseline.render(entries))


def create_with_other_version(*options):
    """Write a baseline as a version that records its commits, but has none of these findings."""
    assert run(["baseline", "--offline", *options]) == 0
    FILE.write_text(baseline.render([], replace(baseline.read(FILE).origin, version="0.9.0")))


def upgrade(capfd, *options, code=0):
    capfd.readouterr()
    assert run(["baseline", "--upgrade", "--offline", *options]) == code
    return " ".join("".join(capfd.readouterr()).split())


def list_failing():
    """Return the workflows whose findings fail the audit."""
    report = api.audit(None, api.Runtime(offline=True))
    known = {line.key for line in report.known if line.state == "known"}
    failed = (each for each in report.results if each.status == "fail" and each.key not in known)
    return sorted(each.subject.removeprefix("my-org/").removeprefix("shop#").partition(".")[0] for each in failed)


@pytest.mark.slow
def test_only_findings_of_the_commit_are_added(capfd):
    for name in ("reworded", "dated", "changed", "fixed"):
        write_workflow(name, "one/login@v1")
    write_earlier(entry("reworded", "not pinned"), entry("dated", since="2026-02-01"))
    edit(FILE, f"  - control: {CONTROL}\n", f"  - control: {CONTROL}  # OPS-12\n")
    start = save()
    write_workflow("committed", "one/login@v1")
    write_workflow("changed", "one/login@v1", "two/login@v1")
    write_workflow("fixed")
    save()
    write_workflow("uncommitted", "one/login@v1")
    index = Path(".git/index").read_bytes()

    output = upgrade(capfd)

    assert Path(".git/index").read_bytes() == index
    assert git(Path(), "status", "--porcelain") == f" M {FILE}\n?? .github/workflows/uncommitted.yml\n"
    assert f"Evaluated commit {start[:12]}, because it added the baseline." in output
    assert "that began or changed after the baseline was written" in output
    assert list_failing() == ["changed", "committed", "uncommitted"]
    content, written = baseline.read(FILE), FILE.read_text()
    assert content.origin == baseline.Origin(version=full_version(), commits={".": start})
    assert [(each.subject, each.since, len(each.findings)) for each in content.known] == [
        (".#reworded.yml/deploy", SINCE, 1),
        (".#dated.yml/deploy", "2026-02-01", 1),
        (".#a.yml/deploy", SINCE, 1),
        (".#changed.yml/deploy", SINCE, 1),
    ]
    assert written.count(f"\n  # OPS-12\n  - control: {CONTROL}") == 2
    assert "was not changed" in upgrade(capfd)
    upgrade(capfd, "--commit", start)
    assert FILE.read_text() == written


@pytest.mark.slow
@pytest.mark.parametrize("subject", ["a", "former-id"])
def test_finding_that_was_removed_and_came_back_fails(capfd, subject):
    write_workflow("b", "one/login@v1")
    write_earlier(entry(subject))
    save()
    write_workflow("a")
    assert run(["baseline", "--offline", "--update"]) == 0
    assert baseline.decode(FILE.read_bytes()) == baseline.Baseline(origin=baseline.Origin())
    save()
    write_workflow("a", "one/login@v1")
    upgrade(capfd)
    assert list_failing() == ["a"]


@pytest.mark.slow
def test_finding_that_came_back_after_an_upgrade_fails(capfd):
    write_earlier()
    save()
    write_workflow("a")
    upgrade(capfd)
    edit(FILE, full_version(), "0.9.0")
    save()
    write_workflow("a", "one/login@v1")
    upgrade(capfd)
    assert list_failing() == ["a"]


@pytest.mark.slow
def test_settings_and_time_of_the_commit_apply(capfd, monkeypatch):
    """The waiver of `a` expires, and that of `b` is removed."""
    write_workflow("b", "one/login@v1")
    approval = "reason: Later, requested_by: ana, approved_by: ben, expires: 2026-02-01"
    waivers = [f"  - {{control: {CONTROL}, subject: 'my-org/shop#{name}.yml/deploy', {approval}}}\n" for name in "ab"]
    CONFIG.write_text(f"{SETTINGS}waivers:\n{''.join(waivers)}")
    write_earlier()
    monkeypatch.setenv("GIT_COMMITTER_DATE", f"{SINCE}T10:00:00Z")
    save()
    edit(CONFIG, waivers[1], "")
    upgrade(capfd)
    assert list_failing() == ["a", "b"]


@pytest.mark.slow
def test_renamed_repository_is_followed(capfd):
    write_earlier(replace(entry("a"), subject="my-org/store#a.yml/deploy", since="2025-01-01"))
    CONFIG.write_text(SETTINGS + "store: {place: ../runs, renamed: {my-org/store: my-org/shop}}\n")
    save()
    upgrade(capfd)
    assert [(each.subject, each.since) for each in baseline.load(FILE)] == [(".#a.yml/deploy", "2025-01-01")]


@pytest.mark.slow
def test_recorded_commit_precedes_the_one_that_added_the_file(capfd):
    start = save()
    create_with_other_version()
    write_workflow("b", "one/login@v1")
    save()
    origin = baseline.Origin(version="0.9.0", commits={".": start})
    assert run(["baseline", "--offline", "--problem", "1"]) == run(["baseline", "--offline", "--update"]) == 0
    assert baseline.read(FILE).origin == origin
    git(Path(), "checkout", str(FILE))
    upgrade(capfd)
    assert list_failing() == ["b"]


@pytest.mark.slow
def test_uncommitted_changes_belong_to_the_commit_that_added_the_file(capfd):
    write_workflow("b", "one/login@v1")
    create_with_other_version()
    assert "is not committed" in upgrade(capfd, code=2)
    save()
    write_workflow("c", "one/login@v1")
    save()
    assert "written with uncommitted changes" in upgrade(capfd)
    assert list_failing() == ["c"]


@pytest.mark.slow
def test_commit_that_a_squash_merge_removed(capfd):
    FILE.write_text(baseline.render([], baseline.Origin(version="0.9.0", commits={".": "1" * 40})))
    start = save()
    assert f"{start[:12]}, because it added the baseline, and the recorded commit 1111" in upgrade(capfd)
    assert (list_failing(), baseline.read(FILE).origin.commits) == ([], {".": start})


@pytest.mark.slow
def test_baseline_of_single_problems_gets_no_other_entries(capfd):
    create_with_other_version("--problem", "1")
    save()
    upgrade(capfd)
    assert list_failing() == ["a"]


@pytest.mark.slow
def test_file_is_followed_through_renames_and_merges(capfd):
    write_earlier(entry("gone"))
    save()
    FILE.unlink()
    save()
    git(Path(), "switch", "-q", "-c", "work")
    write_earlier(entry("a"))
    start = save()
    git(Path(), "switch", "-q", "main")
    write_workflow("b", "one/login@v1")
    save()
    git(Path(), "merge", "-q", "--no-edit", "work")
    FILE.rename("known.yaml")
    CONFIG.write_text(SETTINGS + "baseline: known.yaml\n")
    save()
    assert f"Evaluated commit {start[:12]}" in upgrade(capfd)
    assert list_failing() == ["b"]


@pytest.mark.slow
def test_baseline_that_was_replaced_in_one_commit_gets_a_hint(capfd):
    write_earlier(entry("a"))
    save()
    write_workflow("b", "one/login@v1")
    write_earlier(entry("a", since="2026-03-01"))
    again = save()[:12]
    assert f"run: auditor baseline --offline --upgrade --commit {again}" in upgrade(capfd)
    assert list_failing() == ["b"]
    upgrade(capfd, "--commit", again)
    assert list_failing() == []


@pytest.mark.slow
def test_baseline_in_a_subfolder(capfd, monkeypatch):
    Path("audit").mkdir()
    CONFIG.unlink()
    monkeypatch.chdir("audit")
    CONFIG.write_text(SETTINGS + "sources: {github_actions: {path: ../.github/workflows}}\n")
    save()
    create_with_other_version()
    write_workflow("b", "one/login@v1", folder=Path(".."))
    save()
    upgrade(capfd)
    assert list_failing() == ["b"]


@pytest.mark.slow
def test_folder_with_several_clones(capfd, monkeypatch, tmp_path):
    """It has no Git history, so the file itself records what was removed."""
    pay = create_clone(tmp_path / "pay")
    write_workflow("back", "one/login@v1", folder=pay)
    commits = {"pay": save(pay), "shop": save()}
    monkeypatch.chdir(tmp_path)
    CONFIG.write_text(SETTINGS + "sources: {github_actions: {path: '*/.github/workflows'}}\n")
    create_with_other_version()
    origin = baseline.read(FILE).origin
    assert origin.commits == commits
    FILE.write_text(baseline.render([replace(entry("back"), subject="my-org/pay#back.yml/deploy")], origin))
    write_workflow("back", folder=pay)
    assert run(["baseline", "--offline", "--update"]) == 0
    for name in ("back", "new"):
        write_workflow(name, "one/login@v1", folder=pay)
    save(pay)
    save(create_clone(tmp_path / "mail"))
    output = upgrade(capfd)
    assert "Assumed: auditor.yaml has not changed" in output
    assert "Decide on 1 problem" in output
    assert list_failing() == ["mail#a", "pay#back", "pay#new"]
    upgrade(capfd, "--commit", "mail=HEAD")
    assert list_failing() == ["pay#back", "pay#new"]


@pytest.mark.slow
@pytest.mark.parametrize("is_absolute", [False, True])
def test_files_of_another_clone_are_not_attributed_to_the_commit(capfd, tmp_path, is_absolute):
    save(create_clone(tmp_path / "pay"))
    folder = tmp_path / "pay" if is_absolute else "../pay"
    CONFIG.write_text(SETTINGS + f"sources: {{github_actions: {{path: {folder}/.github/workflows}}}}\n")
    write_earlier()
    save()
    assert "Decide on 1 problem" in upgrade(capfd)
    assert list_failing() == ["pay#a"]


@pytest.mark.slow
@pytest.mark.parametrize("has_git", [False, True])
def test_nothing_is_added_without_a_commit(capfd, tmp_path, has_git):
    Path(".git").rename(tmp_path / "away")
    if has_git:
        git(Path(), "init", "-q")
    create_with_other_version()
    assert "No finding was added, because there is no commit" in upgrade(capfd)
    assert baseline.load(FILE) == []


@pytest.mark.slow
def test_live_settings_are_listed_with_the_command_that_accepts_them(capfd, monkeypatch):
    with GitHub(compliant.world(), checked=False) as github:
        monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
        pay = github.world.repositories["my-org/pay"]
        pay.rulesets, pay.protections, github.world.organizations["my-org"].rulesets = [], [], []
        source = f"github: {{repositories: [my-org/pay], api_url: '{github.url}', insecure: true}}"
        selected = SETTINGS.replace(CONTROL, f"{CONTROL}, branches.no_deletion")
        CONFIG.write_text(selected + f"sources: {{github_actions: {{}}, {source}}}\n")
        write_earlier()
        save()
        assert run(["baseline", "--upgrade"]) == 0
        assert {each.control for each in baseline.load(FILE)} == {CONTROL}
        [command] = [line for line in capfd.readouterr().out.splitlines() if "--problem" in line]
        assert run(shlex.split(command)[1:]) == 0
        assert {each.control for each in baseline.load(FILE)} == {CONTROL, "branches.no_deletion"}


@pytest.mark.slow
def test_pull_request_with_the_upgrade_passes_if_the_file_has_an_owner(capfd):
    Path(".github/CODEOWNERS").write_text(f"/{FILE} @my-org/security\n")
    write_earlier()
    save()
    git(Path(), "switch", "-q", "-c", "work")
    upgrade(capfd)
    assert run(["check", "--offline", "--allow-unknown", "duties.code_owner_review_required"]) == 0
    output = " ".join(capfd.readouterr().out.split())
    assert "my-org/shop#a.yml/deploy: in the baseline" in output
    assert "--upgrade" not in output


def test_shallow_clone_is_refused(capfd, monkeypatch, shop):
    write_earlier()
    save()
    git(shop.parent, "clone", "-q", "--depth", "1", shop.as_uri(), "shallow")
    monkeypatch.chdir(shop.parent / "shallow")
    assert "Run `git fetch --unshallow`" in upgrade(capfd, code=2)
    assert git(Path(), "status", "--porcelain") == ""


@pytest.mark.parametrize("ref", ["nothing", "HEAD~9", "", "2" * 40, "../x", "other=HEAD"])
def test_invalid_commit_is_refused(capfd, ref):
    write_earlier()
    assert "there is no such commit in this clone" in upgrade(capfd, "--commit", ref, code=2)


@pytest.mark.parametrize(
    ("options", "message"),
    [
        (["--upgrade"], "there is no baseline to upgrade"),
        (["--upgrade", "--update"], "Use only one of"),
        (["--commit", "HEAD"], "--commit requires --upgrade"),
    ],
)
def test_invalid_options(capfd, options, message):
    assert run(["baseline", "--offline", *options]) == 2
    assert message in capfd.readouterr().err


def test_invalid_recorded_commit_is_reported_with_its_line(capfd):
    FILE.write_text("commits:\n  .: main\n")
    assert f"{FILE}:2: `main` is not the full hash of a commit" in upgrade(capfd, code=2)


@pytest.mark.parametrize(
    ("version", "code", "is_advised"),
    [
        ("unknown", 1, True),
        ("", 1, False),
        ("0.9.0", 1, True),
        ("1.0.0+g1", 1, True),
        ("1.0.0+g2", 1, False),
        ("1.0.0", 1, False),
        ("unknown", 3, False),
    ],
)
def test_failing_audit_names_the_command(version, code, is_advised):
    tool = {"name": "auditor", "version": "1.0.0+g2"}
    report = replace(minimal.full(), baseline_version=version, exit_code=code, tool=tool)
    for output in (text.render(report), markdown.render(report), html.render(report)):
        assert ("auditor upgrade" in output) == is_advised


@pytest.mark.slow
def test_a_warning_names_the_command(capfd):
    write_earlier()
    assert run(["audit", "--offline"]) == 1
    assert "Run `auditor upgrade`." in capfd.readouterr().err


def people(number):
    return entry("a", f"{number} people suffice.", control=PEOPLE_CONTROL, people=number)


@pytest.mark.parametrize(
    ("old", "then", "now", "is_shrunk", "expected"),
    [
        (None, people(2), people(1), False, people(2)),
        (None, people(1), people(2), False, people(2)),
        (people(3), people(2), people(1), False, people(2)),
        (people(2), people(3), people(1), False, people(2)),
        (entry("a", "old"), entry("a", "x", "y"), entry("a", "x", "y", "z"), False, entry("a", "x", "y")),
        (None, entry("a", "x", "y"), entry("a", "x"), False, entry("a", "x")),
        (entry("a", "x"), entry("a", "x", "y"), entry("a", "x", "y"), True, entry("a", "x")),
        (entry("a", "old", "wrong"), entry("a", "x"), entry("a", "x", "y"), False, entry("a", "x")),
        (entry("a", "accepted", "x"), entry("a", "x"), entry("a", "accepted", "x"), False, entry("a", "accepted", "x")),
        (entry("a", "online"), entry("a", "offline"), entry("a", "online"), False, entry("a", "online")),
    ],
)
def test_entry_accepts_no_more_than_the_commit_and_the_file(old, then, now, is_shrunk, expected):
    key, current = now.key, {now.key: now}
    found = keep_unfixed({key: then}, current)
    assert merge({key: old} if old else {}, found, current, current, {key} if is_shrunk else ()) == {key: expected}


@pytest.mark.parametrize(("newline", "encoding"), [("\n", "utf-8"), ("\r\n", "utf-16")])
def test_editing_keeps_comments_and_layout(newline, encoding):
    before = "# head\nversion: a # why\nknown:\n# first\n- x: 1 # one\n- x: 2\n- x: 3 # three"
    after = "# head\n# why\nversion: b\nknown:\n# first\n# one\n- y: 1\n- x: 3 # three"
    data = before.replace("\n", newline).encode(encoding)
    result = replace_entries(data, "known", {0: "  - y: 1\n", 1: ""}, "version: b\n").decode(encoding)
    assert result == after.replace("\n", newline)
    assert replace_entries(b"known: [{x: 1}, {x: 2}]", "known", {0: ""}, None) == b""


@pytest.mark.slow
def test_folder_that_was_moved_with_its_baseline(capfd, monkeypatch):
    CONFIG.write_text(SETTINGS + "sources: {github_actions: {path: ../.github/workflows}}\n")
    write_earlier(entry("gone"))
    Path("old").mkdir()
    for path in (CONFIG, FILE):
        path.rename("old" / path)
    save()
    Path("old").rename("new")
    save()
    monkeypatch.chdir("new")
    upgrade(capfd)
    assert list_failing() == []


@pytest.mark.slow
def test_submodule_is_evaluated_at_its_earlier_commit(capfd, tmp_path):
    pod = (
        "{apiVersion: v1, kind: Pod, metadata: {name: N, namespace: prod}, spec: {containers: [{image: 'x/N:latest'}]}}"
    )
    library = create_clone(tmp_path / "library")
    (library / "a.yaml").write_text(pod.replace("N", "a"))
    save(library)
    git(Path(), "-c", "protocol.file.allow=always", "submodule", "-q", "add", str(library), "library")
    sources = "scope: {production: {namespaces: [prod]}}\nsources: {kubernetes: {manifests: [library]}}\n"
    CONFIG.write_text(SETTINGS.replace(CONTROL, "digests.versions_fixed") + sources)
    write_earlier()
    save()
    Path("library/b.yaml").write_text(pod.replace("N", "b"))
    save(Path("library"))
    save()
    assert "Fix 1 problem" in upgrade(capfd)
    assert [each.subject for each in baseline.load(FILE)] == ["default/image/x/a"]


@pytest.mark.slow
def test_invalid_settings_in_the_commit_are_reported(capfd):
    CONFIG.write_text(SETTINGS + "unheard: 1\n")
    write_earlier()
    start = save()
    CONFIG.write_text(SETTINGS)
    output = upgrade(capfd, code=2)
    assert f"cannot evaluate commit {start[:12]}, for which the baseline was written: auditor.yaml:4: unknown" in output
    assert FILE.read_text() == baseline.render([])
