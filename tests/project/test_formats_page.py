"""docs/reference/reports.md agrees with the schemas and with the output of `auditor controls`."""

import json
from pathlib import Path

import jsonschema
import pytest

from auditor import schemas
from auditor.policy import catalogue
from auditor.reports import ocsf, oscal
from tests import auditing

PAGE = (Path(__file__).parents[2] / "docs/reference/reports.md").read_text(encoding="utf-8")


def formats() -> dict[str, tuple[str, str]]:
    """Return the version field and the version of each schema in the table of stable formats."""
    lines = PAGE.partition("\n## Stable formats")[2].partition("\n#")[0].splitlines()
    rows = [[cell.strip() for cell in line.strip("|").split("|")] for line in lines if line.startswith("| ")][1:]
    return {schema.strip("`"): (field, version) for schema, _, field, version in rows}


def test_the_page_lists_every_schema():
    assert sorted(formats()) == sorted(schemas.NAMES)


@pytest.mark.parametrize("name", schemas.RECORDS)
def test_the_page_names_the_version_in_the_schema(name):
    schema = json.loads(schemas.text(name))
    reference = schema.get("$ref") or schema["additionalProperties"]["$ref"]
    properties = schema["$defs"][reference.rpartition("/")[2]]["properties"]
    field, version = formats()[name]
    if field == "none":
        assert not {"schema_version", "format", "version"} & properties.keys()
    else:
        assert properties[field.split("`")[1]]["default"] == json.loads(version.strip("`"))


@pytest.mark.parametrize("name", schemas.TABLES)
def test_the_page_names_the_version_of_tables(name):
    field, version = formats()[name]
    assert "`Format version`" in field
    assert json.loads(schemas.text(name))["description"].startswith(f"Version {json.loads(version.strip('`'))} of ")


def test_the_page_names_the_versions_of_standard_formats():
    assert f"OSCAL {oscal.VERSION} and OCSF {ocsf.VERSION}" in PAGE


def test_the_list_of_controls_has_only_control_ids_as_keys_and_matches_its_schema():
    controls = auditing.library().controls
    listed = json.loads(catalogue.json(catalogue.choose(controls, None, None), None))
    valid = jsonschema.Draft202012Validator(json.loads(schemas.text("controls")))
    valid.validate(listed)
    assert listed.keys() == controls.keys()
    assert {control["schema_version"] for control in listed.values()} == {"2"}
    assert not valid.is_valid({"duties.gate_quorum": listed["duties.gate_quorum"] | {"severity": "urgent"}})
