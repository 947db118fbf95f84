"""Documents that were converted or damaged after they were written."""

import pytest

from auditor.api.documents import read_document
from auditor.errors import EvidenceError

TEXT = '{"organization": "Müller"}\n'


@pytest.mark.parametrize("encoding", ["utf-16", "utf-8-sig", "cp1252"])
def test_a_document_that_powershell_saved_is_read(tmp_path, encoding):
    (tmp_path / "report.json").write_text(TEXT, encoding)
    assert read_document(tmp_path / "report.json") == TEXT.encode()


def test_a_document_in_two_encodings_is_refused(tmp_path):
    (tmp_path / "report.json").write_bytes(TEXT.encode().replace(b"ller", b"ll\xe9r"))
    with pytest.raises(EvidenceError, match="mixes two encodings"):
        read_document(tmp_path / "report.json")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
def test_a_truncated_document_is_named_as_such(tmp_path, encoding):
    (tmp_path / "report.json").write_text(TEXT[:-3], encoding)
    with pytest.raises(EvidenceError, match="its end is missing") as caught:
        read_document(tmp_path / "report.json")
    assert caught.value.hint


@pytest.mark.parametrize("data", [TEXT.encode(), TEXT.replace("\n", "\r\n").encode(), b"PK\3\4"])
def test_other_files_are_returned_unchanged(tmp_path, data):
    (tmp_path / "report.json").write_bytes(data)
    assert read_document(tmp_path / "report.json") == data
