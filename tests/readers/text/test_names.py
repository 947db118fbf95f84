"""Names of files that are no text."""

import pytest

from auditor import evidence
from auditor.readers.text.files import escape_undecodable
from tests import auditing

MANIFEST = (
    "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: a, namespace: prod}\n"
    "spec: {template: {spec: {containers: [{name: a, image: 'ghcr.io/my-org/a:1'}]}}}\n"
)


@pytest.mark.parametrize(
    ("name", "shown"), [("café.yaml", "café.yaml"), ("caf\udce9.yaml", r"caf\xe9.yaml"), ("\ud800", r"\ud800")]
)
def test_what_is_no_text_is_spelled_out(name, shown):
    """Text stays as it is."""
    assert escape_undecodable(name) == shown


def test_a_file_with_such_a_name_is_read(tmp_path):
    """Facts, sources and the document name it, and the document can be read again."""
    (tmp_path / "k8s").mkdir()
    (tmp_path / "k8s" / "caf\udce9.yaml").write_text(MANIFEST)
    found = auditing.collect(tmp_path)
    assert r"k8s/caf\xe9.yaml" in {source.uri for source in found.sources.values()}
    assert found.workload
    assert evidence.decode(evidence.encode(found)).workload
