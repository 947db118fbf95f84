"""Documents that were damaged after they were written."""

import pytest

from auditor.api.documents import read_document
from auditor.errors import EvidenceError

TEXT = '{"organization": "Müller"}\n'


@pytest.mark.parametrize(
    ("data", "cause"),
    [
        (TEXT.encode("utf-16"), "saved as UTF-16"),
        (TEXT.encode("utf-16-le"), "saved as UTF-16"),
        (TEXT.encode("latin-1"), "another encoding than UTF-8"),
        (TEXT.encode()[:-3], "its end is missing"),
    ],
    ids=["UTF-16", "UTF-16 without a mark", "Latin-1", "truncated"],
)
def test_message_names_the_cause(tmp_path, data, cause):
    (tmp_path / "report.json").write_bytes(data)
    with pytest.raises(EvidenceError, match=cause) as caught:
        read_document(tmp_path / "report.json")
    assert caught.value.hint


@pytest.mark.parametrize("data", [TEXT.encode(), TEXT.replace("\n", "\r\n").encode(), b"PK\3\4"])
def test_other_files_are_returned_unchanged(tmp_path, data):
    (tmp_path / "report.json").write_bytes(data)
    assert read_document(tmp_path / "report.json") == data
