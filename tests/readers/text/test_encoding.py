"""Files as editors, Excel and PowerShell save them."""

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from auditor import evidence
from auditor.errors import ConfigurationError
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


@pytest.mark.parametrize("start", ["# Prüfung\n".encode(), "# a\n".encode("utf_8_sig"), "# a\n".encode("utf_16")])
def test_a_file_that_mixes_encodings_is_refused(tmp_path, start):
    """PowerShell 5 appends Windows-1252 to a file in any encoding."""
    data = start + "# Zoë!\n".encode("cp1252")
    (tmp_path / "auditor.yaml").write_bytes(data)
    with pytest.raises(ConfigurationError, match=r"auditor\.yaml:\d:\d: invalid YAML: not UTF-8"):
        auditing.project(tmp_path)
    rows, [(_, cause, _)] = read_leavers(data, LeaversFile(path="leavers.csv"))
    assert (rows, cause) == ([], "the file mixes two encodings")


def collect_job(folder, command, name, data):
    """Return the evidence of a job that runs a command beside one file."""
    (folder / ".github/workflows").mkdir(parents=True)
    steps = f"[{{uses: actions/checkout@v5}}, {{run: {command}}}]"
    job = "runs-on: x, env: {KEY: '${{ secrets.PROD_KUBECONFIG }}'}"
    (folder / ".github/workflows/ci.yml").write_text(f"on: push\njobs: {{a: {{{job}, steps: {steps}}}}}\n")
    (folder / "auditor.yaml").write_text("organization: my-org\nsources: {github_actions: {}}\n")
    (folder / name).write_bytes(data)
    return auditing.collect(folder)


@pytest.mark.parametrize("encoding", ["utf_8_sig", "cp1252"])
@pytest.mark.parametrize(
    ("command", "name", "text"),
    [
        ("make go", "Makefile", "go:\r\n\t%s\r\n# Zoë\r\n"),
        ("npm run go", "package.json", '{"scripts": {"go": "%s"}, "author": "Zoë"}'),
        ("pwsh go.ps1", "go.ps1", "%s\r\n# Zoë\r\n"),
    ],
)
def test_an_encoding_hides_no_deployment(tmp_path, command, name, text, encoding):
    data = (text % "kubectl apply -n production -f web.yaml").encode(encoding)
    [job] = collect_job(tmp_path, command, name, data).job.values()
    assert [touch.tool for touch in job.touches] == ["kubectl"]


@pytest.mark.parametrize(("start", "encoding"), [(b"", "utf-16"), (b"echo start\n", "utf-16-le")])
@pytest.mark.parametrize(("command", "name"), [("bash go.sh", "go.sh"), ("make", "Makefile")])
def test_a_script_with_utf16_is_a_gap_that_quotes_nothing(tmp_path, command, name, start, encoding):
    found = collect_job(tmp_path, command, name, start + "export DB_PASSWORD=Zq8vK2mXw9Lp4Rt7Yb3N\n".encode(encoding))
    assert any("UTF-16" in gap.reason for gap in found.gaps)
    assert b"u0000" not in evidence.encode(found)
