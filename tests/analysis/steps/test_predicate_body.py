import pytest

from auditor.analysis.steps.effects.predicate_body import classify_body, find_builder, parse_members

V1 = '{"buildDefinition": {"buildType": "x"}, "runDetails": {"builder": {"id": "b"}}}'
STATEMENT = '{"_type": "https://in-toto.io/Statement/v1", "predicateType": "t", "predicate": ' + V1 + "}"
FILES = {"s.json": STATEMENT, "p.json": V1}


@pytest.mark.parametrize(
    ("content", "expected"),
    [
        (V1, "provenance v1"),
        (STATEMENT, "statement"),
        ('{"builder": {"id": "b"}, "buildType": "x"}', "provenance v0.2"),
        ('{"builder": {}, "buildType": "x"}', "no builder"),
        ('{"buildDefinition": {}, "runDetails": {"metadata": {}}}', "no builder"),
        ('{"buildDefinition": {}, "runDetails": {"builder": {"id": ""}}}', "no builder"),
        ('{"buildDefinition": {}, "runDetails": "${RUN}"}', "provenance v1"),
        ("{}", "empty"),
        ("", "empty"),
        ("null", "empty"),
        ('{"bomFormat": "CycloneDX"}', "cyclonedx"),
        ('{"spdxVersion": "SPDX-2.3"}', "spdx"),
        ('{"a": {"bomFormat": "CycloneDX"}}', "other"),
        ("hello", "other"),
        ("$(jq -n --arg c ${CI_COMMIT_SHA} " + V1 + ")", "provenance v1"),
        ("$(jq -n --arg c ${{ needs.build.outputs.digest }} " + STATEMENT + ")", "statement"),
        ("$(jq -n " + STATEMENT + " | .predicate)", "provenance v1"),
        ("$(jq -n {buildDefinition: {buildType: $t}, runDetails: {builder: {id: $b}}})", "provenance v1"),
        ("$(jq .predicate s.json)", "provenance v1"),
        ("$(jq . s.json)", "statement"),
        ("$(cat s.json | jq -c .predicate)", "provenance v1"),
        ("$(cat p.json)", "provenance v1"),
        ("$(jq . + {} s.json)", None),
        ("$(python3 make.py)", None),
        ("$(cat s.json | sed s/a/b/)", None),
        ("${PREDICATE}", None),
    ],
)
def test_what_a_predicate_is(content, expected):
    """A document is told by the members of its outermost object, however jq makes it; what cannot be told is not guessed."""
    assert classify_body(content, FILES.get) == expected


def test_members_of_what_is_cut_off():
    """A text that ends too early gives what was there; brackets and quotes in strings do not count."""
    assert parse_members('{"a": "}\\"{", "b": [1, {"c": 2}], $d, "e": {"f"') == {
        "a": '"}\\"{"',
        "b": '[1, {"c": 2}]',
        "d": "",
        "e": '{"f"',
    }
    assert parse_members("{" * 5000)


@pytest.mark.parametrize(
    ("content", "expected"),
    [
        (V1, "b"),
        ('{"builder": {"id": "https://b/agent"}, "buildType": "x"}', "https://b/agent"),
        ("$(jq -n " + V1 + ")", "b"),
        ("$(jq -n {buildDefinition: {}, runDetails: {builder: {id: $b}}})", ""),
        ('{"buildDefinition": {}, "runDetails": {"builder": {"id": "${BUILDER}"}}}', ""),
        ('{"buildDefinition": {}, "runDetails": "${RUN}"}', ""),
        ("{}", ""),
        ("hello", ""),
    ],
)
def test_the_builder_that_provenance_names(content, expected):
    """Only where its id is written out."""
    assert find_builder(content, FILES.get) == expected
