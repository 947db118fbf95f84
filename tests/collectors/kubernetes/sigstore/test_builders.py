import pytest
from hypothesis import given
from hypothesis import strategies as st

from auditor.collectors.kubernetes.sigstore.builders import accepted_builders

V1, V02 = "https://slsa.dev/provenance/v1", "https://slsa.dev/provenance/v0.2"


@pytest.mark.parametrize(
    ("text", "ids"),
    [
        ('predicate: runDetails: builder: id: "a"', ["a"]),
        ('predicate: {\n runDetails: {\n  builder: {\n   id: "a"\n   version: x: "1"\n  }\n }\n}\n', ["a"]),
        ('predicate: runDetails: builder: {id: "a" | "b"}', ["a", "b"]),
        ('predicate: runDetails: builder: id!: "a"', ["a"]),
        ('predicate: runDetails: builder: id: "a"\npredicate: runDetails: builder: id: "a" | "b"', ["a"]),
        ('"predicate": "runDetails": "builder": "id": "a"', ["a"]),
        ('predicate: runDetails: builder: id: =~"^https://a\\\\.b$"', ["https://a.b"]),
        ("predicate: runDetails: builder: id: string", None),
        ('predicate: runDetails: builder: id: "a" + "b"', None),
        ('predicateType: "x"', []),
        ("", []),
    ],
)
def test_plain_cue_pins_by_equality(text, ids):
    """Chains, nested structs and disjunctions of texts; what is not plain is not told."""
    assert accepted_builders("cue", text, V1).ids == ids


@pytest.mark.parametrize(
    "text",
    [
        'predicate: builder: id: "a"',
        'builder: id: "a"',
        'predicate: runDetails: builder: id?: "a"',
        'predicate: runDetails: builder: id: =~"a"',
    ],
)
def test_cue_that_holds_less_than_it_seems_to_says_why(text):
    """A wrong path is filled in, an optional field may be missing, an expression takes several."""
    found = accepted_builders("cue", text, V1)
    assert found.ids == []
    assert found.remarks


def test_the_older_provenance_has_its_builder_elsewhere():
    """Directly in the predicate."""
    assert accepted_builders("cue", 'predicate: builder: id: "a"', V02).ids == ["a"]
    assert accepted_builders("rego", 'isCompliant { input.predicate.builder.id == "a" }', V02).ids == ["a"]


@pytest.mark.parametrize(
    ("text", "ids", "never"),
    [
        ('isCompliant { input.predicate.runDetails.builder.id == "a" }', ["a"], False),
        (
            (
                "default isCompliant := false\nisCompliant if {\n"
                '  "a" == input.predicate.runDetails.builder.id # yes\n  input.predicateType == "x"\n}'
            ),
            ["a"],
            False,
        ),
        ('isCompliant { input.predicate.builder.id == "a" }', [], True),
        (
            'isCompliant { input.predicate.runDetails.builder.id == "a"; input.predicate.runDetails.builder.id == "b" }',
            ["a", "b"],
            True,
        ),
        ('isCompliant { startswith(input.predicate.runDetails.builder.id, "a") }', None, False),
        ('default isCompliant = true\nisCompliant { input.predicate.runDetails.builder.id == "a" }', None, False),
        ('isCompliant { input.predicate.runDetails.builder.id == "a" }\nisCompliant { true }', None, False),
        ('isCompliant = x { x := input.predicate.runDetails.builder.id == "a" }', None, False),
        ("isCompliant { true }", [], False),
    ],
)
def test_plain_rego_pins_by_equality(text, ids, never):
    """One rule of plain statements; anything beside it is not told."""
    found = accepted_builders("rego", text, V1)
    assert found.ids == ids
    assert bool(found.never) is never


@given(st.sampled_from(["cue", "rego"]), st.text('predicate:{}builderid"|.=~?!\n /#isCompl', max_size=80))
def test_any_text_is_read_without_a_crash(kind, text):
    """What is not understood is not told."""
    found = accepted_builders(kind, text, V1)
    assert (found.ids is None) is bool(found.unsure)
