"""Files as editors, Excel and PowerShell save them."""

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from auditor.model.configuration import LeaversFile
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.leavers import read_leavers
from tests import auditing


@pytest.mark.slow  # Hypothesis first lists all characters
@pytest.mark.parametrize("encoding", ["utf_8", "utf_8_sig", "utf_16"])
@given(st.text(st.characters(codec="utf-8", exclude_characters="\0\ufeff")))
@example("a: ✓")
@example("name: ½ €")
@example("# coding: cp1252\né")
def test_unicode_is_never_taken_for_a_code_page(encoding, text):
    assert decode_text(text.encode(encoding)) == (text, encoding)


@pytest.mark.parametrize("text", ["Müller;2026-01-01", "é", "“Zoë” – 5 €", "a" * 100_000 + "ß"], ids=len)
def test_windows_1252_is_read(text):
    assert decode_text(text.encode("cp1252")) == (text, "cp1252")


@given(st.sampled_from([b"", b"\xff\xfe", b"\xef\xbb\xbf"]), st.binary())
def test_any_bytes_give_a_text_that_loses_nothing(mark, data):
    text, encoding = decode_text(mark + data)
    assert text.encode(encoding) == mark + data


def test_leavers_in_utf16_without_a_mark_are_refused():
    data = "login,last day\nben,2026-10-31\n".encode("utf-16-le")
    rows, [(_, cause, _)] = read_leavers(data, LeaversFile(path="leavers.csv"))
    assert (rows, cause) == ([], "the file seems to be UTF-16 without a byte order mark")


@pytest.mark.parametrize("encoding", ["utf_8_sig", "utf_16", "cp1252"])
def test_a_configuration_from_windows_is_read(tmp_path, encoding):
    text = "organization: my-org\nscope: {production: {environments: [Prüfung]}}\nsources: {repository: {}}\n"
    (tmp_path / "auditor.yaml").write_text(text, encoding, newline="\r\n")
    assert auditing.project(tmp_path).configuration.scope.production.environments == ["Prüfung"]


@pytest.mark.parametrize(
    ("command", "name", "text"),
    [
        ("make go", "Makefile", "go:\n\t%s\n"),
        ("npm run go", "package.json", '{"scripts": {"go": "%s"}}'),
        ("pwsh go.ps1", "go.ps1", "%s\n"),
    ],
)
def test_a_byte_order_mark_hides_no_deployment(tmp_path, command, name, text):
    (tmp_path / ".github/workflows").mkdir(parents=True)
    steps = f"[{{uses: actions/checkout@v5}}, {{run: {command}}}]"
    (tmp_path / ".github/workflows/ci.yml").write_text(f"on: push\njobs: {{a: {{runs-on: x, steps: {steps}}}}}\n")
    (tmp_path / "auditor.yaml").write_text("organization: my-org\nsources: {github_actions: {}}\n")
    (tmp_path / name).write_text(text % "kubectl apply -n production -f web.yaml", "utf_8_sig", newline="\r\n")
    [job] = auditing.collect(tmp_path).job.values()
    assert [touch.tool for touch in job.touches] == ["kubectl"]
