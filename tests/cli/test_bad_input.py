"""Bad input, and what it gets: each through the command line, as somebody meets it who has such a file.

What a source cannot tell is a gap and leaves the others judged; what the run itself needs ends it with exit code 2,
file and line. Never a traceback, nothing half-written, no process left behind.
"""

import csv
import io
import os
import re
import resource
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import msgspec
import pytest

from auditor.policy import evaluation
from tests import auditing
from tests.cli.conftest import auditor  # noqa: F401 - a fixture

BASE, CLUSTER = auditing.FIXTURES / "base/gocdnext-0.93", auditing.FIXTURES / "base/kyverno"
PIPELINE, OWNERS, MANIFEST = ".gocdnext/prod.yaml", ".github/CODEOWNERS", "cluster/signed.yaml"
BOMB = "a: &a0 [x, x, x, x, x, x, x, x, x, x]\n" + "".join(
    f"b{n}: &a{n + 1} [{', '.join([f'*a{n}'] * 10)}]\n" for n in range(12)
)
MEGABYTE = 1024 * 1024


@pytest.fixture
def here(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[..., Path]:
    """`here()` is a sound repository that this process stands in; another base if asked."""

    def lay(base: Path = BASE) -> Path:
        copy = auditing.lay(base, None, tmp_path / "tree")
        monkeypatch.chdir(copy)
        return copy

    return lay


def locked(path: Path) -> None:
    path.chmod(0)
    if os.access(path, os.R_OK):
        pytest.skip("root reads whatever it likes")


def huge(path: Path) -> None:
    os.truncate(path, 200 * MEGABYTE)


def replaced(path: Path, how: Callable[[Path], Any]) -> None:
    path.unlink()
    how(path)


def text(said: str) -> Callable[[Path], Any]:
    return lambda path: path.write_text(said)


SPOILT: list[tuple[str, Path, str, Callable[[Path], Any], str]] = [
    ("an unreadable file", BASE, PIPELINE, locked, "permission denied"),
    ("a pipe for a pipeline", BASE, PIPELINE, lambda path: replaced(path, os.mkfifo), "not a regular file"),
    ("200 MB of pipeline", BASE, PIPELINE, huge, "larger than 8192 KiB"),
    ("10,000 open lists", BASE, PIPELINE, text("a: " + "[" * 10_000 + "]" * 10_000), "nested deeper than 64 levels"),
    ("10,000 indented lists", BASE, PIPELINE, text("- " * 10_000), "nested deeper than 64 levels"),
    ("a bomb of aliases", BASE, PIPELINE, text(BOMB), "more than 400000 values after its aliases are expanded"),
    ("code owners in a pipe", BASE, OWNERS, lambda path: replaced(path, os.mkfifo), "not a regular file"),
    (
        "code owners out of the tree",
        BASE,
        OWNERS,
        lambda path: replaced(path, lambda link: link.symlink_to("/etc/passwd")),
        "it is a symbolic link, and GitHub does not document whether it follows such a link",
    ),
    (
        "a manifest that is a device",
        CLUSTER,
        MANIFEST,
        lambda path: replaced(path, lambda link: link.symlink_to("/dev/zero")),
        "a symbolic link to a file outside the audited folder",
    ),
    ("a manifest in a pipe", CLUSTER, MANIFEST, lambda path: replaced(path, os.mkfifo), "not a regular file"),
    ("200 MB of manifest", CLUSTER, MANIFEST, huge, "larger than 8192 KiB"),
    (
        "10,000 levels of JSON",
        CLUSTER,
        MANIFEST,
        text('{"a":' * 10_000 + "1" + "}" * 10_000),
        "nested deeper than 64 levels",
    ),
    (
        "a manifest of broken YAML",
        CLUSTER,
        MANIFEST,
        text("apiVersion: kyverno.io/v1\nkind: [\n"),
        "did not find expected node content",
    ),
    (
        "a manifest in Latin-1",
        CLUSTER,
        MANIFEST,
        lambda path: path.write_bytes("a: \xe9\n".encode("latin-1")),
        "not UTF-8",
    ),
    ("manifests that are not there", CLUSTER, "cluster", shutil.rmtree, "cluster/ does not exist"),
]


@pytest.mark.parametrize(
    ("base", "victim", "spoil", "reason"), [case[1:] for case in SPOILT], ids=[case[0] for case in SPOILT]
)
def test_a_file_that_cannot_be_read_is_a_gap(auditor, here, base, victim, spoil, reason):  # noqa: F811
    """A file that cannot be read, or not within bounds, is a gap that names it, at once; nothing passes for want of it."""
    folder = here(base)
    sound = {
        row["subject"]
        for row in msgspec.json.decode(auditor("audit", "--format", "json").out)["results"]
        if row["status"] == "pass"
    }
    spoil(folder / victim)
    got = auditor("audit", "--format", "json")
    report = msgspec.json.decode(got.out)
    places = {name: source["uri"] for name, source in report["sources"].items()}
    told = {
        gap["reason"]
        for gap in report["gaps"]
        if victim in gap["path"] + gap["reason"] + places.get(gap.get("source"), "")
    }
    assert any(reason in message for message in told), report["gaps"]
    assert {row["subject"] for row in report["results"] if row["status"] == "pass"} <= sound
    assert got.code == 3


def test_an_empty_repository_has_nothing_in_scope(auditor, tmp_path):  # noqa: F811
    """Nothing there is neither sound nor unsound: exit code 4, and it says so; what is declared and not there is judged."""
    got = auditor("audit")
    assert got.code == 4
    assert got.out.startswith("Services: none found in this folder\n\nProblems: none · exit code 4\n")
    (tmp_path / "auditor.yaml").write_text("organization: my-org\nsources: {repository: {path: .}}\n")
    assert auditor("audit").code == 1


CONFIGURATIONS: list[tuple[str, Callable[[Path], Any], str]] = [
    ("broken YAML", text("organization: my-org\nsources: [\n"), "auditor.yaml:3:1: invalid YAML: "),
    (
        "a wrong type",
        text("organization: my-org\nfail_on: [high]\n"),
        "auditor.yaml:2: fail_on must be text, not a list",
    ),
    (
        "a wrong type in a source",
        text("sources:\n  helm:\n    charts: app\n"),
        "auditor.yaml:3: sources.helm.charts must be a list, not `app`\n  Write `[app]`.",
    ),
    (
        "a misspelt key",
        text("scope:\n  signer: []\n"),
        "auditor.yaml:2: unknown key `signer` in scope\n  Did you mean `signers`?",
    ),
    (
        "a misspelt option",
        text("sources:\n  gocdnext: {pth: .gocdnext}\n"),
        "auditor.yaml:2: unknown key `pth` in sources.gocdnext\n  Did you mean `path`?",
    ),
    (
        "10,000 open lists",
        text("a: " + "[" * 10_000),
        ": invalid YAML: nested deeper than 64 levels",  # the column depends on the version of PyYAML
    ),
    (
        "a bomb of aliases",
        text(BOMB),
        "auditor.yaml:6:20: invalid YAML: more than 400000 values after its aliases are expanded",
    ),
    ("200 MB", lambda path: (path.touch(), huge(path)), "auditor.yaml: larger than 1024 KiB"),
    ("a pipe", os.mkfifo, "auditor.yaml: not a regular file"),
    ("a device", lambda path: path.symlink_to("/dev/zero"), "auditor.yaml: not a regular file"),
    ("a folder", Path.mkdir, "auditor.yaml: is a directory"),
    ("a link to nothing", lambda path: path.symlink_to("nowhere"), "auditor.yaml: no such file or directory"),
    ("unreadable", lambda path: (path.touch(), locked(path)), "auditor.yaml: permission denied"),
]


@pytest.mark.parametrize(
    ("make", "message"), [case[1:] for case in CONFIGURATIONS], ids=[case[0] for case in CONFIGURATIONS]
)
def test_a_configuration_that_cannot_be_used_ends_the_run(auditor, tmp_path, make, message):  # noqa: F811
    """What the audit would be of is not known: exit code 2, the file and the line, what was probably meant, and no report."""
    make(tmp_path / "auditor.yaml")
    for command in ("audit", "collect"):
        got = auditor(command)
        assert (got.code, got.out) == (2, "")
        assert message in got.err


DOCUMENTS: list[tuple[str, Callable[[Path], Any], str]] = [
    ("10,000 levels", text('{"a":' * 10_000 + "1" + "}" * 10_000), ""),
    ("200 MB of nothing", lambda path: (path.touch(), huge(path)), "JSON is malformed: invalid character (byte 0)"),
    ("a pipe", os.mkfifo, "not a regular file"),
    ("a folder", Path.mkdir, "is a directory"),
    ("cut off", text('{"schema_version": "1", "as_of": "2026-'), "the file is incomplete"),
    ("Latin-1", lambda path: path.write_bytes(b'{"as_of": "\xe9"}'), ""),
    ("unreadable", lambda path: (path.touch(), locked(path)), "permission denied"),
]


@pytest.mark.parametrize(("make", "message"), [case[1:] for case in DOCUMENTS], ids=[case[0] for case in DOCUMENTS])
@pytest.mark.parametrize("command", ["evaluate", "report"])
def test_a_document_that_cannot_be_read_ends_the_run(auditor, tmp_path, command, make, message):  # noqa: F811
    """Evidence and reports are ours, so what is none is exit code 2 with its name, and not a gap."""
    make(tmp_path / "x.json")
    got = auditor(command, "x.json")
    assert (got.code, got.out) == (2, "")
    assert got.err.startswith("auditor: x.json: ")
    assert message in got.err
    assert "nobody foresaw" not in got.err


def test_two_sources_that_claim_one_thing_end_the_run(auditor, here):  # noqa: F811
    """Of two readings of one pipeline that differ nobody knows which counts: exit code 2, naming what is claimed and both files."""
    configuration = here() / "auditor.yaml"
    twice = 'gocdnext: [{path: .gocdnext, version: "0.93"}, {path: .gocdnext, version: documented}]'
    configuration.write_text(configuration.read_text().replace('gocdnext: {path: .gocdnext, version: "0.93"}', twice))
    got = auditor("audit")
    assert (got.code, got.out) == (2, "")
    assert "Two sources define" in got.err
    assert ".gocdnext/" in got.err


def policy(folder: Path, rule: str) -> None:
    """A policy of one's own whose `subjects` are those of this rule."""
    written = (folder / "mine/team/named.rego").read_text()
    (folder / "mine/team/named.rego").write_text(written[: written.index("subjects contains")] + rule)
    with (folder / "auditor.yaml").open("a") as configuration:
        configuration.write("policies: [mine]\n")


RULE = """subjects contains id if {
	some id, _ in input.job
	%s
}

failures contains {"subject": id, "message": "the job names no stage", "at": job.at} if {
	some id, job in input.job
	job.stage == ""
}
"""
ENDLESS = RULE % "count([1 | some a in numbers.range(1, 9000); some b in numbers.range(1, 9000); a == b]) > 0"
HUNGRY = RULE % "\n\t".join(
    ['s0 := "x"', *(f's{n + 1} := concat("", [{", ".join([f"s{n}"] * 16)}])' for n in range(9)), "count(s9) > 0"]
)


def left() -> set[str]:
    """The processes that this one started and that run yet."""
    return {entry.name for entry in Path("/proc").iterdir() if entry.name.isdigit() and _parent(entry) == os.getpid()}


def _parent(process: Path) -> int:
    try:
        return int((process / "stat").read_text().rpartition(")")[2].split()[1])
    except OSError, IndexError:
        return 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("rule", "why"),
    [(ENDLESS, "did not finish within 3 seconds"), (HUNGRY, "exceeded its memory limit")],
    ids=["never ends", "eats memory"],
)
def test_a_policy_that_takes_all_there_is(auditor, here, rule, why, monkeypatch):  # noqa: F811
    """It is an error of its own, exit code 2, and says why; the other controls are judged, and its process is gone."""
    folder, before = here(), left()
    auditor("policy", "new", "team.named", "--dir", "mine")
    policy(folder, rule)
    monkeypatch.setitem(evaluation.evaluate.__kwdefaults__, "timeout", 3.0)
    got = auditor("audit", "--fail-on", "medium", "--format", "json")
    assert got.code == 2, got.err
    broken = [row for row in msgspec.json.decode(got.out)["results"] if row["status"] == "error"]
    assert {row["control"] for row in broken} == {"team.named"}
    assert all(why in reason["text"] for row in broken for reason in row["reasons"]), str(broken)
    assert left() == before


BROKEN_POLICIES: list[tuple[str, Callable[[str], str], str]] = [
    ("no Rego", lambda good: good + "subjects contains {\n", "named.rego:47:1: "),
    (
        "no METADATA",
        lambda good: good[good.index("package") :],
        "named.rego:1: metadata: Add a `# METADATA` block directly above `package`.",
    ),
    ("an unknown key", lambda good: good.replace("severity: medium", "severitty: medium"), "Did you mean `severity`?"),
    (
        "a wrong type",
        lambda good: good.replace("aspects: [design]", "aspects: design"),
        "named.rego:10: metadata: custom.aspects must be a list, not `design`",
    ),
    ("10,000 brackets", lambda good: good + "x := " + "[" * 10_000, "named.rego:46:14: "),
    ("Latin-1", lambda good: good + "# \udce9\n", "named.rego"),
]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("spoil", "message"), [case[1:] for case in BROKEN_POLICIES], ids=[case[0] for case in BROKEN_POLICIES]
)
def test_a_policy_that_cannot_be_loaded_ends_the_run(auditor, tmp_path, spoil, message):  # noqa: F811
    """A control that might have failed must not vanish: exit code 2 with file and line, in audit and in check, and no report."""
    auditor("policy", "new", "team.named", "--dir", "mine")
    (tmp_path / "auditor.yaml").write_text("policies: [mine]\n")
    file = tmp_path / "mine/team/named.rego"
    file.write_bytes(spoil(file.read_text()).encode(errors="surrogateescape"))
    for command in (("audit",), ("policy", "check")):
        got = auditor(*command)
        assert got.code in ({2} if command == ("audit",) else {1, 2})
        assert message in got.out + got.err
        assert "nobody foresaw" not in got.err


ACTS = "=cmd()\x1b]0;t\x07<img src=x onerror=alert(1)>\n::error::x\u202e[a](https://evil.example)@all"
"""A name that is a formula, a terminal's command, HTML, a workflow command, a turn of the direction of text, a link and a mention."""


@pytest.mark.parametrize(
    "form", ["text", "html", "markdown", "junit", "csv", "sarif", "sarif-github", "github", "json"]
)
def test_names_do_nothing_in_any_format(auditor, here, form):  # noqa: F811
    """The names of an organisation and of a broken file are text in every format and in what stderr says, whatever they try to be."""
    configuration = here() / "auditor.yaml"
    configuration.write_text(
        configuration.read_text().replace("my-org\n", msgspec.json.encode(ACTS).decode() + "\n", 1)
    )
    (configuration.parent / ".gocdnext" / (ACTS.replace("/", "") + ".yaml")).write_text("name: [\n")
    got = auditor("audit", "--format", form, "--color", "always")
    assert got.code == 1
    said = re.sub("\x1b\\[[0-9;]*m", "", got.out) + got.err
    assert "cmd()" in said
    assert not set("\x1b\x07" if form == "json" else "\x1b\x07\u202e") & set(said)
    assert form == "csv" or not [line for line in said.splitlines() if line.strip().startswith("::error::x")]
    if form in {"html", "junit", "markdown"}:
        assert "<img" not in re.sub("(`+)[^`].*?\\1", "", said)
    if form == "markdown":
        assert "](https://evil" not in re.sub("(`+)[^`].*?\\1", "", said)
        assert "@all" not in re.sub("(`+)[^`].*?\\1", "", said)
    if form == "csv":
        assert not [
            cell
            for row in csv.reader(io.StringIO(said))
            for cell in row
            if cell.startswith(("=", "+", "-", "@", "\t", "\r"))
        ]


def start(folder: Path, *arguments: str, **settings: Any) -> subprocess.Popen[bytes]:
    environment = {
        name: value for name, value in os.environ.items() if not name.startswith(("AUDITOR_", "_AUDITOR", "COVERAGE_"))
    } | {"TMPDIR": str(folder.parent / "tmp"), "AUDITOR_NO_PROGRESS": "1"}
    (folder.parent / "tmp").mkdir(exist_ok=True)
    command = [sys.executable, "-m", "auditor", *arguments]
    return subprocess.Popen(
        command,
        cwd=folder,
        env=environment,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        start_new_session=True,
        **settings,
    )


def session(leader: int) -> list[str]:
    """What runs in the sessions that a process and its children lead."""
    found = []
    for entry in Path("/proc").iterdir():
        if entry.name.isdigit() and int(entry.name) != leader and _parent(entry) == leader:
            found.append(entry.name)
    return found


@pytest.mark.slow
@pytest.mark.skipif(not Path("/proc/self/stat").exists(), reason="looks at processes in /proc")
@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_an_interrupt_in_the_middle_leaves_nothing(auditor, here, number):  # noqa: F811
    """Ctrl-C while a policy runs: one line, exit code 128 and the signal, the old report as it was, no file beside it,
    no process and no folder left."""
    folder = here()
    auditor("policy", "new", "team.named", "--dir", "mine")
    policy(folder, ENDLESS)
    (folder / "report.json").write_text("old")
    before = sorted(folder.rglob("*"))
    run = start(folder, "audit", "--format", "json=report.json")
    deadline, workers = time.monotonic() + 120, []
    while time.monotonic() < deadline and not any(_busy(worker) for worker in workers):
        time.sleep(0.1)
        workers = session(run.pid)
    run.send_signal(number)
    out, err = run.communicate(timeout=60)
    assert (run.returncode, out, err.strip()) == (128 + number, b"", b"auditor: Interrupted.")
    assert (folder / "report.json").read_text() == "old"
    assert [path for path in sorted(folder.rglob("*")) if "__pycache__" not in path.parts] == before
    assert list((folder.parent / "tmp").iterdir()) == []
    assert workers
    assert not [worker for worker in workers if Path("/proc", worker).exists()]


def _busy(process: str) -> bool:
    """It has worked for a second: more than loading takes."""
    try:
        return int(Path("/proc", process, "stat").read_text().rpartition(")")[2].split()[11]) > os.sysconf("SC_CLK_TCK")
    except OSError, IndexError:
        return False


def test_a_full_disk_leaves_the_old_report(here, monkeypatch: pytest.MonkeyPatch):
    """What cannot be written whole is not written: exit code 2, the old reports, and nothing half-written beside them."""
    monkeypatch.setenv("PYTHONDONTWRITEBYTECODE", "1")  # the limit would truncate byte code that other tests import
    folder = here()
    for name in ("report.html", "report.json"):
        (folder / name).write_text("old")
    before = sorted(path.name for path in folder.iterdir())
    run = start(
        folder,
        "audit",
        "--format",
        "html=report.html",
        "--format",
        "json=report.json",
        preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (9000, 9000)),
    )
    _, err = run.communicate(timeout=60)
    assert (run.returncode, err) == (2, b"auditor: report.html: cannot write the file: File too large\n")
    assert sorted(path.name for path in folder.iterdir()) == before
    assert {(folder / name).read_text() for name in ("report.html", "report.json")} == {"old"}


@pytest.mark.skipif(not Path("/dev/full").exists(), reason="needs /dev/full")
@pytest.mark.parametrize("arguments", [("--format", "json=/dev/full"), ("--format", "json")])
def test_a_full_device_is_told(here, arguments):
    """A device that takes nothing, by name or as stdout, is exit code 2 and not a verdict."""
    buffered = {
        name: value for name, value in os.environ.items() if name != "PYTHONUNBUFFERED"
    }  # what is left in a buffer must not speak at exit
    with Path("/dev/full").open("wb") as full:
        run = subprocess.run(
            [sys.executable, "-m", "auditor", "audit", *arguments],
            cwd=here(),
            env=buffered,
            stdout=full,
            stderr=subprocess.PIPE,
            check=False,
        )
    assert run.returncode == 2
    assert b"No space left on device\n" in run.stderr
    assert b"Traceback" not in run.stderr
