"""The steps of action.yml, run as GitHub runs them, in a repository with a base, a good, a bad and a hostile branch."""

import json
import re
import shutil
import sys
import tarfile
import zipfile
from pathlib import Path

import pytest

from tests import real
from tests.helpers import screen
from tests.helpers.composite import Action, environment
from tests.helpers.repositories import git
from tests.reports import compared, schema
from tests.servers.github import compliant
from tests.servers.github.server import GitHub
from tests.servers.github.world import App, Token

pytestmark = pytest.mark.skipif(shutil.which("mktemp") is None, reason="GitHub's runners have coreutils")
ROOT = Path(__file__).parents[3]
PAY = ROOT / "fixtures/demo/my-org/pay"
INSTALL = ("Restore the wheels", "Install from this checkout, with the locked versions", "Save the wheels")
HOSTILE = "x ::error::pwned @everyone `a` <img src=x>\n::warning::y"
WRITER, READER = "ghs_writer", "ghs_reader"


def branch(folder, name, path, old, new):
    """A branch with one edit."""
    git(folder, "switch", "-q", "-c", name, "main")
    text = (folder / path).read_text() if (folder / path).exists() else ""
    assert old in text
    (folder / path).write_text(text.replace(old, new) if old else text + new)
    git(folder, "add", "-A")
    git(folder, "commit", "-q", "-m", name)


@pytest.fixture(scope="module")
def upstream(tmp_path_factory):
    folder = tmp_path_factory.mktemp("upstream") / "pay"
    shutil.copytree(PAY, folder)
    git(folder, "init", "-q", "-b", "main")
    git(folder, "add", "-A")
    git(folder, "commit", "-q", "-m", "begin")
    git(folder, "tag", "v1.0.0")
    branch(folder, "good", "README.md", "", "# pay\n")
    branch(folder, "bad", ".gocdnext/prod.yaml", "required: 3", "required: 1")
    job = f"  {json.dumps(HOSTILE)}:\n    stage: deploy\n    image: alpine\n    environment: production\n    script: [kubectl apply -f x]\n"
    branch(folder, "hostile", ".gocdnext/prod.yaml", "jobs:\n", f"jobs:\n{job}")
    git(folder, "switch", "-q", "main")
    return folder


@pytest.fixture
def github():
    world = compliant.world()
    writes = {"metadata": "read", "contents": "read", "pull_requests": "write"}
    world.apps["actions"] = App("actions", 7010, "my-org", writes)
    world.tokens[WRITER] = Token(WRITER, app="actions", permissions=writes)
    world.tokens[READER] = Token(READER, app="actions", permissions={"metadata": "read", "contents": "read"})
    with GitHub(world) as running:
        yield running


@pytest.fixture
def act(upstream, github, tmp_path):
    """Check a branch as a pull request to main, with what is installed here already."""

    def run(name, skip=INSTALL, depth=(), base="main", **inputs):
        workspace, temporary = tmp_path / f"{name}-work", tmp_path / f"{name}-temp"
        temporary.mkdir()
        if skip:
            (temporary / "auditor").mkdir()
            (temporary / "auditor/env").symlink_to(sys.prefix)
        git(tmp_path, "clone", "-q", *depth, "--branch", name, f"file://{upstream}", str(workspace))
        git(workspace, "remote", "set-url", "origin", "https://github.com/my-org/pay.git")
        sha = git(workspace, "rev-parse", "HEAD").strip()
        event = temporary / "event.json"
        pull = {"pull_request": {"number": 4, "head": {"sha": sha}}} if base else {}
        event.write_text(json.dumps({"repository": {"default_branch": "main"}, **pull}))
        given = environment(
            CI="true",
            GITHUB_ACTIONS="true",
            GITHUB_BASE_REF=base,
            GITHUB_REPOSITORY="my-org/pay",
            GITHUB_SHA=sha,
            GITHUB_REF="refs/pull/4/merge",
            GITHUB_EVENT_PATH=str(event),
            GITHUB_API_URL=github.url,
        )
        return Action(ROOT, {"token": WRITER}, skip).run(workspace, temporary, given, **inputs)

    return run


def test_a_good_change_is_silent(act, github):
    """No annotation and no comment; the summary states that nothing is different."""
    ended = act("good", comment="true")
    assert (ended.failed, ended.annotations) == (False, []), ended.log
    assert "This change makes nothing worse" in ended.summary
    assert Path(ended.outputs["report"]).stat().st_size > 10_000
    assert not github.world.repositories["my-org/pay"].received["comments"]


def test_code_scanning_gets_a_file(act):
    """Only if everything could be read: alerts are closed if an upload does not contain them."""
    real.needs_helm()
    assert schema.validate(Path(act("good").outputs["sarif"]).read_text())


def test_a_bad_change_fails_with_one_annotation_on_the_edited_line(act, github):
    """The outputs are there all the same, and the comment is written once."""
    ended = act("bad", comment="true")
    assert ended.failed
    (annotation,) = ended.annotations
    assert annotation.startswith("::error file=.gocdnext/prod.yaml,line=22,title=duties.gate_quorum")
    assert (".gocdnext/prod.yaml:22" in ended.summary, "required: 1" in ended.summary) == (True, False)
    assert Path(ended.outputs["sarif"]).exists()
    (comment,) = github.world.repositories["my-org/pay"].received["comments"]
    assert comment["issue"] == 4
    assert ended.summary.strip() in comment["body"]


@pytest.mark.slow
def test_a_push_is_compared_with_the_default_branch(act):
    """Which GitHub names in the event: on that branch itself nothing is different, and code scanning gets what it
    compares pull requests with."""
    ended = act("main", base="", comment="true")
    assert (ended.failed, ended.annotations) == (False, []), ended.log
    assert Path(ended.outputs["sarif"]).exists()
    assert act("bad", base="").failed


def test_a_nightly_audit_says_everything(act):
    """Not only what is different: in the log, the summary and the page; another command is refused."""
    ended = act("main", base="", command="audit")
    assert [marks[1:3] for marks in screen.read_marks(ended.log).values()] == ["?✓"], ended.log
    assert ended.summary
    assert Path(ended.outputs["report"]).stat().st_size > 10_000
    ended = act("bad", base="", command="report")
    assert ended.failed
    assert ended.annotations == ["::error title=auditor::The input command is check or audit."]


def test_hostile_names_stay_text(act, github):
    """In the log, the summary and the comment."""
    ended = act("hostile", comment="true")
    assert ended.failed, ended.log
    assert "pwned" in ended.log
    assert ended.annotations
    assert all(re.match(r"::(error|warning|notice) (file=\.gocdnext/|title=)", line) for line in ended.annotations)
    (comment,) = github.world.repositories["my-org/pay"].received["comments"]
    for said in (ended.summary, comment["body"]):
        assert not re.search(r"@everyone|<img", compared.outside_code(said))
        assert not [line for line in said.splitlines() if line.startswith("::")]


@pytest.mark.slow
def test_a_forks_token_fails_nothing(act, github):
    """A good change passes although its comment may not be written, and a bad one says why there is none."""
    assert not act("good", comment="true", token=READER).failed
    ended = act("bad", comment="true", token=READER)
    assert ended.log.count("The comment was not published on GitHub") == 1
    assert "from a fork is always read-only" in ended.log


def test_a_checkout_without_history_says_what_to_do(act):
    ended = act("bad", depth=("--depth=1",))
    assert ended.failed
    assert "fetch" in ended.log
    assert ended.annotations == [
        "::error title=auditor::The audit could not run, or a control could not be evaluated. See the log of this step."
    ]


@pytest.mark.slow
def test_it_installs_itself_and_does_not_trust_its_cache(act, tmp_path):
    """The second run downloads nothing. A cache can neither replace a wheel nor write outside of its folder."""
    first = act("good", skip=())
    assert (first.failed, first.log.count("Downloading")) == (False, 2), first.log
    assert not list(tmp_path.glob("good-temp/auditor/env/lib/*/site-packages/kubernetes"))
    second = act("bad", skip=())
    assert (len(second.annotations), second.log.count("Downloading")) == (1, 0), second.log

    wheels = tmp_path / "bad-temp/auditor/wheels"
    (click,), (cache,) = wheels.glob("click-*"), tmp_path.glob("auditor-*")
    with zipfile.ZipFile(click, "a") as wheel:
        wheel.writestr("added.txt", "")
    with tarfile.open(cache, "w") as archive:
        archive.add(wheels)
        archive.addfile(tarfile.TarInfo(str(tmp_path / "outside")))
    third = act("main", base="", skip=())
    assert (third.failed, third.log.count("Downloading")) == (False, 1), third.log
    assert not list(tmp_path.glob("main-temp/auditor/env/lib/*/site-packages/added.txt"))
    assert not (tmp_path / "outside").exists()


def test_no_expression_stands_in_a_script():
    """Inputs come as variables: an expression in a script would let a name become a command."""
    steps = Action(ROOT, {}).described["runs"]["steps"]
    assert [step["name"] for step in steps if "${{" in step.get("run", "")] == []
