"""The JSON Schemas explain the records."""

import json

import jsonschema
import pytest
import yaml

from auditor import schemas
from auditor.model import Evidence, Report
from auditor.model.facts.hosting import TagBypass
from tests import auditing
from tests.auditing import FIXTURES


@pytest.mark.parametrize("document", [Evidence, Report])
def test_every_record_says_what_it_is(document):
    """A docstring of its own: msgspec would take that of the base."""
    assert [record.__name__ for record in schemas.records(document) if not vars(record).get("__doc__")] == []


def test_a_field_is_described_below_it():
    """In the record, or in the one that it inherits it from; the schema has the text."""
    assert {"at", "way", "lets_off"} <= set(schemas.descriptions(TagBypass))
    shown = json.loads(schemas.text("evidence"))["$defs"]["Gate"]["properties"]["required"]
    assert shown["description"] == "Number of required approvals, unless a label changes it."


def test_editors_know_the_options_of_sources():
    """Each auditor.yaml of the fixtures is valid, and a misspelt option is not."""
    schema = json.loads(schemas.text("config"))
    paths = sorted(FIXTURES.glob("*/*/auditor.yaml")) + sorted(FIXTURES.glob("traps/*/*/auditor.yaml"))
    valid = jsonschema.Draft202012Validator(schema)
    texts = {path: path.read_text() for path in paths}
    texts |= {trap: auditing.changed_file(trap, "auditor.yaml") for trap in auditing.changing("auditor.yaml")}
    documents = {path: json.loads(json.dumps(yaml.safe_load(text), default=str)) for path, text in texts.items()}
    wrong = {path: error.message for path, document in documents.items() for error in valid.iter_errors(document)}
    assert (len(paths) > 20, wrong) == (True, {})
    assert valid.is_valid({"sources": {"repository": [{"migrations": [{"path": "db", "tool": "goose"}]}]}})
    assert not valid.is_valid({"sources": {"repository": {"migrations": [{"path": "db", "tools": "goose"}]}}})
