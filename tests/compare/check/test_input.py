"""`auditor check` in unusual Git repositories."""

import json
import shutil
import subprocess

import pytest

from auditor.cli import run
from tests.compare.check.clones import PAY, check, commit, edit, init_for_files, weaken
from tests.compare.check.partial_clones import missing_objects, run_hint
from tests.helpers.repositories import git


@pytest.fixture
def origin(tmp_path, monkeypatch):
    """Create a repository with the branch `main`, and the branch `work` with fewer approvals."""
    folder = tmp_path / "origin/pay"
    shutil.copytree(PAY, folder)
    git(folder, "init", "-q", "-b", "main")
    git(folder, "config", "uploadpack.allowFilter", "true")
    git(folder, "config", "uploadpack.allowAnySHA1InWant", "true")
    commit(folder, "begin")
    (folder / "README.md").write_text("# pay\n")
    commit(folder, "more")
    git(folder, "switch", "-q", "-c", "work")
    weaken(folder)
    commit(folder, "weaker")
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    monkeypatch.chdir(folder)
    return folder


def clone(origin, monkeypatch, *options):
    folder = origin.parents[1] / "clone/pay"
    git(origin, "switch", "-q", "main")
    git(origin.parent, "clone", "-q", *options, f"file://{origin}", str(folder))
    monkeypatch.chdir(folder)
    return folder


def assert_rejected(capfd, *says, arguments=()):
    code, output = check(capfd, *arguments)
    assert code == 2, output.out
    for text in says:
        assert text in output.err
    assert "nobody foresaw" not in output.err


def test_shallow_clone_causes_an_error(origin, monkeypatch, capfd):
    folder = clone(origin, monkeypatch, "--depth", "1", "--branch", "work")
    assert_rejected(capfd, "Cannot determine the target branch")
    assert_rejected(
        capfd, "there is no such commit in this clone", "git fetch origin main", arguments=["--base", "main"]
    )
    git(folder, "fetch", "-q", "--depth", "1", "origin", "main:refs/remotes/origin/main")
    assert_rejected(capfd, "have no common history", "git fetch --unshallow")
    git(folder, "fetch", "-q", "--unshallow")
    assert check(capfd)[0] == 1


def add_unread_files(origin, branch):
    git(origin, "switch", "-q", branch)
    (origin / "media").mkdir(exist_ok=True)
    (origin / "media/film.gif").write_text(f"GIF89a {branch}")
    commit(origin, "film")


def test_partial_clone_needs_only_the_files_that_are_read(origin, monkeypatch, capfd):
    add_unread_files(origin, "main")
    git(origin, "switch", "-q", "work")
    git(origin, "rebase", "-q", "main")
    add_unread_files(origin, "work")
    folder = clone(origin, monkeypatch, "--filter=blob:none", "--branch", "work")
    assert missing_objects(folder) == 2
    code, output = check(capfd)
    assert code == 2
    assert "this partial clone lacks `.gocdnext/prod.yaml`\n" in output.err
    monkeypatch.chdir(folder / "docs")
    run_hint(output.err)
    monkeypatch.chdir(folder)
    assert missing_objects(folder) == 1
    assert check(capfd)[0] == 1


@pytest.mark.parametrize("index", ["--sparse-index", "--no-sparse-index"])
@pytest.mark.parametrize("partial", [[], ["--filter=blob:none"]])
def test_sparse_checkout_has_the_results_of_a_complete_one(origin, monkeypatch, capfd, index, partial):
    add_unread_files(origin, "main")
    folder = clone(origin, monkeypatch, *partial, "--sparse")
    git(folder, "sparse-checkout", "set", index, ".gocdnext")
    weaken(folder)
    for _ in range(3 if partial else 0):  # a downloaded file can refer to others
        code, output = check(capfd)
        if code == 2:
            run_hint(output.err)
    code, sparse = check(capfd, "--format", "json")
    assert (code, missing_objects(folder) > 0) == (1, bool(partial))
    git(folder, "sparse-checkout", "disable")
    assert json.loads(sparse.out) == json.loads(check(capfd, "--format", "json")[1].out)


@pytest.mark.parametrize(("path", "expected"), [("media/film.gif", 1), (".gocdnext/prod.yaml", 2)])
def test_clone_without_a_filter_can_lack_a_file_that_is_not_read(origin, monkeypatch, capfd, path, expected):
    add_unread_files(origin, "main")
    folder = clone(origin, monkeypatch, "--filter=blob:none", "--no-checkout")
    git(folder, "sparse-checkout", "set", "--no-cone", "/*", f"!/{path}")
    git(folder, "checkout", "-q", "main")
    for key in ("promisor", "partialclonefilter"):
        git(folder, "config", "--unset", f"remote.origin.{key}")
    if expected == 1:
        weaken(folder)
    code, output = check(capfd)
    assert code == expected
    assert (f"this clone lacks the content of `{path}`" in output.err) == (expected == 2)


def test_missing_configuration_is_reported_with_its_download(origin, monkeypatch, capfd):
    for organization in ("before", "after"):
        (origin / "auditor.yaml").write_text(f"organization: {organization}\n")
        commit(origin, "configure")
    clone(origin, monkeypatch, "--filter=blob:none", "--branch", "work")
    assert_rejected(capfd, "this partial clone lacks", ":/auditor.yaml", arguments=["--base", "HEAD^"])


def test_split_index_causes_an_error(origin, capfd):
    git(origin, "update-index", "--split-index")
    assert_rejected(capfd, "the index is split", "git update-index --no-split-index")


def test_unrelated_histories_cause_an_error(origin, capfd):
    git(origin, "switch", "-q", "--orphan", "other")
    (origin / "README.md").write_text("# another\n")
    commit(origin, "another")
    assert_rejected(capfd, "main and the current commit have no common history")


def test_detached_head_and_worktree(origin, monkeypatch, capfd, tmp_path):
    git(origin, "switch", "-q", "--detach")
    assert check(capfd)[0] == 1
    git(origin, "worktree", "add", "-q", str(tmp_path / "linked"), "work")
    monkeypatch.chdir(tmp_path / "linked")
    assert check(capfd)[0] == 1


def test_bare_repository_causes_an_error(origin, monkeypatch, capfd):
    clone(origin, monkeypatch, "--bare")
    assert_rejected(capfd, "a bare repository")


@pytest.mark.parametrize(
    ("setting", "value", "says"),
    [("objectformat", "sha256", "object format sha256"), ("refstorage", "reftable", "the reftable format")],
)
def test_unsupported_git_formats_cause_an_error(origin, capfd, setting, value, says):
    config = origin / ".git/config"
    config.write_text(f"{config.read_text()}[extensions]\n\t{setting} = {value}\n")
    assert_rejected(capfd, says)


def test_damaged_object_causes_an_error(origin, capfd):
    name = git(origin, "rev-parse", "main").strip()
    path = origin / ".git/objects" / name[:2] / name[2:]
    path.chmod(0o644)
    path.write_bytes(b"nothing")
    assert_rejected(capfd, f"the object {name[:12]} could not be read")


def test_pipelines_of_submodules_are_not_evaluated(origin, monkeypatch, capfd):
    git(origin, "switch", "-q", "main")
    git(origin.parent, "clone", "-q", f"file://{origin}", str(origin / "vendor/other"))
    commit(origin, "a submodule")  # as `git submodule add` does, which needs more programs
    weaken(origin / "vendor/other")
    assert check(capfd)[0] == 0
    shutil.rmtree(origin / "vendor/other")
    (origin / "vendor/other").mkdir()
    assert check(capfd)[0] == 0


def add_configuration(folder):
    git(folder, "switch", "-q", "main")
    init_for_files()
    commit(folder, "declare")


def test_invalid_configuration_on_both_sides(origin, capfd):
    add_configuration(origin)
    edit(origin / "auditor.yaml", "sources:", "sources: [")
    commit(origin, "break")
    git(origin, "switch", "-q", "-c", "later")
    (origin / "README.md").write_text("# again\n")
    assert_rejected(capfd, "auditor: auditor.yaml:")


def test_configuration_without_sources(origin, capfd):
    """Nothing would be compared, so the change must not look harmless."""
    git(origin, "switch", "-q", "main")
    (origin / "auditor.yaml").write_text("sources: {}\n")
    commit(origin, "declare")
    git(origin, "switch", "-q", "-c", "later")
    weaken(origin)
    assert_rejected(capfd, "auditor.yaml: there are no `sources`", "auditor init --stdout")


def test_configuration_with_only_a_scope(origin, capfd):
    """The sources are detected on both sides, so the regression is found."""
    git(origin, "switch", "-q", "main")
    (origin / "auditor.yaml").write_text("scope: {production: {namespaces: [prod]}}\n")
    commit(origin, "declare")
    git(origin, "switch", "-q", "-c", "later")
    weaken(origin)
    assert check(capfd)[0] == 1


def test_new_configuration_is_listed(origin, capfd):
    git(origin, "switch", "-q", "main")
    git(origin, "switch", "-q", "-c", "later")
    init_for_files()
    code, output = check(capfd)
    assert code == 3  # the rules that would require the review of its owner are not read
    assert "`auditor.yaml` relaxes the audit in 1 way\n    Added." in output.out


def test_invalid_policies_on_one_side(origin, capfd):
    add_configuration(origin)
    assert run(["policy", "new", "team.stage_named", "--dir", "rules"]) == 0
    rule = origin / "rules/team/stage_named.rego"
    sound = rule.read_text()
    rule.write_text(sound.replace("subjects contains id if", "subjects contains id if if"))
    with (origin / "auditor.yaml").open("a") as file:
        file.write("policies: [rules]\n")
    commit(origin, "a policy")
    git(origin, "switch", "-q", "-c", "later")
    assert_rejected(capfd, "rules/team/stage_named.rego:")
    rule.write_text(sound)
    code, output = check(capfd)
    assert "used the version before the change" not in " ".join(output.out.split())
    assert "because the previous one is invalid" in " ".join(output.out.split())
    assert code == 3


def test_repository_moved_to_subfolder(origin, capfd):
    """Results are compared by their new paths. gocdnext only reads pipelines in the root, so there is a new finding."""
    git(origin, "switch", "-q", "main")
    git(origin, "switch", "-q", "-c", "later")
    (origin / "service").mkdir()
    for path in list(origin.iterdir()):
        if path.name not in {".git", "service"}:
            path.rename(origin / "service" / path.name)
    code, output = check(capfd)
    assert "pipelines.roles   new finding" in output.out
    assert code == 1


@pytest.mark.slow
def test_a_change_of_2000_files_is_checked(origin, capfd):
    git(origin, "switch", "-q", "main")
    names = [f"data/{number % 100}/{number}.yaml" for number in range(2_000)]
    text = "".join(f"M 100644 inline {name}\ndata 5\na: 1\n\n" for name in names)
    stream = f"commit refs/heads/many\ncommitter a <a@example.com> 1700000000 +0000\ndata 4\nmany\nfrom main\n{text}"
    subprocess.run(["git", "fast-import", "--quiet"], cwd=origin, input=stream, text=True, check=True)
    code, output = check(capfd, "--head", "many")
    assert code == 0, output


def test_the_help_lists_replay(capfd):
    assert run(["check", "--help"]) == 0
    assert "--replay DIR" in capfd.readouterr().out


def test_the_hint_for_a_partial_clone_names_its_remote(origin, monkeypatch, capfd):
    clone(origin, monkeypatch, "--filter=tree:0", "--origin=Upstream")
    assert_rejected(capfd, "--no-filter Upstream`", arguments=("--base", "HEAD~1"))
