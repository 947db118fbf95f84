"""The evidence document: one encoding, strict decoding."""

import hashlib
import json

import msgspec
import pytest

from auditor import evidence as documents
from auditor.errors import EvidenceError
from auditor.model import At, Evidence, Gap, Source
from auditor.model.configuration import Resolved, Scope
from auditor.model.facts.repository import CodeOwners, Repository
from auditor.model.record import Remark

AT = At(source="s1", line=1)


def document(**changes):
    base = {
        "as_of": "2026-11-24T14:30:00Z",
        "scope": Scope(),
        "configuration": Resolved(),
        "assessable": {"design": ["repository"], "implementation": [], "operation": []},
        "readable": ["code_owners", "repository"],
        "containers": {"o/a": "repository"},
        "sources": {"s1": Source(uri="x", kind="file")},
        "repository": {"o/a": Repository(at=AT, path=".")},
    }
    return Evidence(**{**base, **changes})


def refusal(data):
    with pytest.raises(EvidenceError) as caught:
        documents.decode(data if isinstance(data, bytes) else documents.encode(data))
    return str(caught.value)


def test_it_survives_its_own_encoding():
    """Decoded and encoded again, the bytes are the same."""
    data = documents.encode(document())
    assert documents.encode(documents.decode(data)) == data


def test_order_does_not_matter():
    """The same facts entered in another order give the same bytes."""
    one, two = Repository(at=AT, path="a"), Repository(at=AT, path="b")
    assert documents.encode(document(repository={"o/a": one, "o/b": two})) == documents.encode(
        document(repository={"o/b": two, "o/a": one})
    )


def test_a_null_needs_its_gap():
    """An unread field without a reason is refused, with the id and the field."""
    fact = {"o/a": Repository(at=AT, path=".", remote=None)}
    assert "repository o/a: repository.remote is null, but there is no gap for it" in refusal(document(repository=fact))
    assert documents.decode(
        documents.encode(document(repository=fact, gaps=[Gap("repository.remote", "o/a", "r", "test.unread")]))
    )


@pytest.mark.parametrize("kind", ["repository.remote", "repository"])
def test_a_gap_beside_a_known_value_is_a_fault_of_the_collector_that_does_not_prevent_loading(kind):
    evidence = document(gaps=[Gap(kind, "o/a", "r", "test.unread")])
    assert list(documents.inconsistencies(evidence)) == [
        f"repository o/a: there is a gap for {kind}, but its value is known"
    ]
    assert documents.decode(documents.encode(evidence)).gaps == evidence.gaps


def test_places_must_be_in_listed_sources():
    """A fact that points nowhere is refused, in the records inside it too."""
    assert "unknown source `s9`" in refusal(document(repository={"o/a": Repository(at=At(source="s9"), path=".")}))
    inner = CodeOwners(
        at=AT, standing="in force", size=1, loaded=True, invalid=[Remark(message="m", at=At(source="s9"))]
    )
    assert "source `s9`" in refusal(document(code_owners={"o/a/CODEOWNERS": inner}))


@pytest.mark.parametrize(
    ("change", "message"),
    [
        (lambda d: d | {"extra": 1}, "unknown field"),
        (lambda d: d | {"schema_version": "9"}, "it has format 9"),
        (lambda d: d | {"gaps": "x"}, "Expected `array`"),
        (lambda d: {key: value for key, value in d.items() if key != "schema_version"}, "it names no format"),
        (lambda d: [d], "not valid evidence for this version"),
    ],
)
def test_strangers_are_refused(change, message):
    """Unknown fields, versions and types are errors that say where."""
    assert message in refusal(json.dumps(change(msgspec.to_builtins(document()))).encode())


@pytest.mark.parametrize(
    ("data", "message"),
    [
        (b"", "invalid JSON"),
        (b"{", "invalid JSON"),
        (b"\xff", "invalid JSON"),
        (b'{"schema_version": NaN}', "invalid JSON"),
        (b'{"schema_version": ' + b"[" * 100_000, "too deep"),
        (b"[" * 100_000, "not valid evidence"),
    ],
)
def test_what_is_no_evidence_is_refused(data, message):
    """Broken, repeated, non-finite and bottomless JSON are errors, not crashes."""
    assert message in refusal(data)


def test_a_key_that_stands_twice_is_refused():
    """Of two values under one key one would be judged and the other seen, wherever it is."""
    data, once, twice = documents.encode(document()), b'{"o/a":"repository"}', b'{"o/a":"cluster","o/a":"repository"}'
    assert documents.decode(b" " + data)
    assert "duplicate key `o/a`" in refusal(data.replace(once, twice))
    assert "duplicate key `as_of`" in refusal(data.replace(b"{", b'{"as_of":"2020-01-01T00:00:00Z",', 1))


def test_a_gap_of_a_field_is_of_a_fact_or_a_container():
    """A field that is unread belongs to something that is there: the fold relies on it."""
    assert "no fact or container with this ID" in refusal(
        document(gaps=[Gap("repository.remote", "o/b", "r", "test.unread")])
    )


def test_a_gap_may_lie_in_a_fact_whose_field_is_known():
    """A list that was read may have more entries in a place that was not."""
    gap = Gap("repository.remote", "o/a/charts", "r", "test.unread")
    assert documents.decode(documents.encode(document(gaps=[gap]))).gaps == [gap]


def test_what_is_left_out_is_noticed_where_it_can_be():
    """Kinds, facts, containers and gaps that the rest of the document speaks of are not left out, and no settings are made up."""
    plain = json.loads(documents.encode(document()))

    def edited(**changes):
        return json.dumps({**plain, **changes}).encode()

    without = {key: value for key, value in plain.items() if key != "gate"} | {"readable": ["gate"]}
    assert "missing key `gate`" in refusal(json.dumps(without).encode())
    assert "o/a is missing" in refusal(edited(containers={}))
    assert "neither a repository nor a cluster" in refusal(edited(containers={"o/a": "sheep"}))
    assert "there is no fact for the cluster c" in refusal(edited(containers={"o/a": "repository", "c": "cluster"}))
    assert "belongs to no repository" in refusal(
        edited(code_owners={"x/y": msgspec.to_builtins(CodeOwners(at=AT, standing="in force", size=1, loaded=True))})
    )
    assert "readable does not contain" in refusal(edited(readable=[]))
    assert "exactly the aspects" in refusal(edited(assessable={"design": []}))
    assert "unknown fact type" in refusal(edited(gaps=[{"kind": "nothing", "path": "o/a", "reason": "r", "code": "c"}]))
    assert "as_of is not a valid time" in refusal(edited(as_of="yesterday"))
    assert "fail_on must be one of" in refusal(edited(configuration={**plain["configuration"], "fail_on": "never"}))
    pipeline = {
        "at": {"source": "s1"},
        "name": "p",
        "file": "o/a/.gocdnext/p.yaml",
        "starts": [],
        "stages": [],
        "notifications": [],
    }
    assert "neither that pipeline_file nor a gap" in refusal(
        edited(pipeline={"o/a#p": pipeline}, readable=["pipeline", "repository"])
    )


@pytest.mark.parametrize(
    "data",
    ['{"a": "\\ud800"}', "\ufeff{}", '{"schema_version": "1", "a": ' + "9" * 5000 + "}", "[" * 100_000, "nothing"],
)
def test_what_is_no_json_is_refused(data):
    """Half surrogates, a byte order mark, endless numbers and depths end in a message."""
    assert refusal(data.encode())


def test_what_is_wrong_within_a_fact_is_said_with_its_place():
    """Facts are decoded one by one, and the error still names the fact and the field."""
    plain = json.loads(documents.encode(document()))
    assert "$.repository[...].path" in refusal(
        json.dumps(plain | {"repository": {"o/a": {"at": {"source": "s1"}, "path": 7}}}).encode()
    )
    assert "$.sources[...].size" in refusal(
        json.dumps(plain | {"sources": {"s1": {"uri": "x", "kind": "file", "size": "7"}}}).encode()
    )


def test_the_hash_is_of_the_encoding():
    """The same for evidence that was built, decoded or is as records; without the line feed at the end."""
    data = documents.encode(document())
    assert (
        documents.sha256(document())
        == documents.sha256(documents.decode(data))
        == hashlib.sha256(data.removesuffix(b"\n")).hexdigest()
    )
