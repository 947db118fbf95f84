"""Only the terminal quotes source lines. It reads them from the files that were audited, and masks tokens."""

import hashlib
import json
import random
import string
import zipfile

import pytest

from auditor import reports
from auditor.model.place import Source
from auditor.readers.text.yaml import parse
from auditor.reports.text.quoting import AuditedFiles
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.helpers.repositories import git

# ruff: noqa: F811

FILE = ".github/workflows/deploy.yml"
WORD = "otterplum"
TOKEN = "ghp_" + "".join(random.Random(0).choices(string.ascii_letters, k=36))
WORKFLOW = f"""\
on: push
jobs:
  deploy: # {WORD} {TOKEN}
    runs-on: ubuntu-24.04
    environment: production # {WORD}
    steps:
      - run: kubectl -n prod set image deployment/app app=ghcr.io/my-org/app:latest # {WORD}
      - run: echo "${{{{ github.event.head_commit.id }}}}" # {WORD}
"""


def read(folder, name, data):
    (folder / name).write_bytes(data)
    return list(AuditedFiles(folder).read_lines(Source(uri=name, kind="file", sha256=hashlib.sha256(data).hexdigest())))


@pytest.mark.parametrize("end", ["\n", "\r\n", "\r", "\x85", "\u2028"])
def test_yaml_has_the_lines_that_its_parser_counts(tmp_path, end):
    data = end.join(["# first", "a: 1", "wanted: here", "b: 2", ""]).encode()
    assert read(tmp_path, "x.yaml", data)[parse(data)[0].get("wanted").line - 1] == "wanted: here"


def test_only_line_feeds_end_the_lines_of_other_files(tmp_path):
    assert read(tmp_path, "CODEOWNERS", "# a\x0cb\u2028c\r\n* @o/a\n".encode()) == ["# a\x0cb\u2028c", "* @o/a"]


def test_a_single_carriage_return_ends_a_line_of_sql(tmp_path):
    assert read(tmp_path, "1.sql", b"-- tidy up\rDROP TABLE a;\r\n") == ["-- tidy up", "DROP TABLE a;"]


def test_a_file_outside_of_the_audited_folder_is_not_quoted(tmp_path):
    (tmp_path / "app").mkdir()
    assert read(tmp_path / "app", "../other.yaml", b"a: 1\n") == []


def test_damaged_utf16_is_not_quoted(tmp_path):
    """With a NUL character after each letter, a token would not be recognized."""
    assert read(tmp_path, "x.sql", f"-- {TOKEN}\n".encode("utf-16") + b"\n") == []


def test_a_private_key_is_masked_and_shifts_no_line(tmp_path):
    key = "-----BEGIN EC PRIVATE KEY-----\r  MHcCAQ\r  -----END EC PRIVATE KEY-----"
    lines = read(tmp_path, "x.yaml", f"k: |\r  {key}\rwanted: here\r".encode())
    assert (lines[4], "MHcCAQ" in "".join(lines)) == ("wanted: here", False)


@pytest.mark.parametrize("uri", ["missing.yaml", ".", "a\0b"])
def test_a_path_that_is_no_file_has_no_lines(tmp_path, uri):
    assert not AuditedFiles(tmp_path).read_lines(Source(uri=uri, kind="file", sha256="0" * 64))


@pytest.fixture
def app(tmp_path, monkeypatch):
    """Return a clone with one commit, which is the current folder."""
    folder = tmp_path / "app"
    (folder / FILE).parent.mkdir(parents=True)
    (folder / FILE).write_text(WORKFLOW)
    (folder / "auditor.yaml").write_text(f"organization: my-org # {WORD}\nsources: {{github_actions: {{}}}}\n")
    git(folder, "init", "-q", "-b", "main")
    git(folder, "remote", "add", "origin", "https://github.com/my-org/app.git")
    git(folder, "add", ".")
    git(folder, "commit", "-qm", "Begin")
    monkeypatch.chdir(folder)
    return folder


def read_output(path):
    if not zipfile.is_zipfile(path):
        return path.read_bytes()
    with zipfile.ZipFile(path) as workbook:
        return b"".join(map(workbook.read, workbook.namelist()))


def list_files_with_word(folder):
    return [path.name for path in folder.iterdir() if WORD.encode() in read_output(path)]


def test_an_audit_quotes_lines_only_in_the_terminal_and_while_the_file_is_unchanged(auditor, app, tmp_path):
    (out := tmp_path / "out").mkdir()
    formats = [f"--format={name}={out}/report.{name}" for name in reports.formats()]
    screen = auditor("audit", "--offline", "--all", "--format=text", *formats).out
    assert (f"3 │   deploy: # {WORD} [redacted]" in screen, TOKEN in screen) == (True, False)
    auditor("collect", "--offline", "-o", out / "evidence.json")
    assert list_files_with_word(out) == []
    page, commit = (out / "report.html").read_text(), json.loads((out / "report.json").read_text())["checkout"]
    assert f'href="https://github.com/my-org/app/blob/{commit["revision"]}/{FILE}#L7"' in page
    assert "key <code>jobs.deploy.steps[0].run</code>" in page

    explain = ("explain", "--report", out / "report.json", f"{FILE}:7")
    assert "▸ 7 │" in auditor(*explain).out
    (app / FILE).write_text(f"# Another line\n{WORKFLOW}")
    edited = auditor(*explain).out
    assert ("│" in edited, "key jobs.deploy.steps[0].run" in edited) == (False, True)


@pytest.mark.parametrize("is_committed", [False, True])
def test_a_check_quotes_both_versions_of_a_line_only_in_the_terminal(auditor, app, tmp_path, is_committed):
    (out := tmp_path / "out").mkdir()
    (app / FILE).write_text(WORKFLOW.replace("head_commit.id", "head_commit.message"))
    if is_committed:
        git(app, "checkout", "-qb", "change")
        git(app, "commit", "-qam", "Change")
        git(app, "checkout", "-q", "main")
    formats = [f"--format={name}={out}/report.{name}" for name in reports.formats()]
    head = ["--head=change"] if is_committed else []
    screen = auditor("check", "--offline", "--base=main", *head, "--format=text", *formats).out
    for mark, field in (("-", "id"), ("+", "message")):
        assert f'{mark} - run: echo "${{{{ github.event.head_commit.{field} }}}}" # {WORD}\n' in screen
    assert list_files_with_word(out) == []
