"""Records by id in little memory: what comes out is what went in."""

import zlib

import msgspec
import pytest

from auditor.evidence.compressed import BLOCK, PIECE, PackedRecords, candidates, encode, has_same_record, list_different
from auditor.model import Source
from auditor.readers.shell.expand import create_field


def sources(count):
    """More than a block holds, for a `count` of a few hundred."""
    return {f"s{number:05}": Source(uri=f"a/{number}", kind="file", query="x" * 200) for number in range(count)}


def packed(records):
    made = PackedRecords(Source)
    for identity, record in records.items():
        made.add(identity, record)
    return made


def test_it_is_the_mapping_that_was_added():
    """Length, membership, lookups and equality are those of a dict, over several blocks and the one that is not full."""
    plain = sources(4 * BLOCK // 300)
    made = packed(plain)
    assert made == plain
    assert plain == made
    assert len(made) == len(plain)
    assert "s00000" in made
    assert "t" not in made
    assert made.get("t") is None


def test_ids_come_in_ascending_order():
    """Whatever the order of entry, so that the same records give the same bytes."""
    plain = sources(500)
    backwards = dict(reversed(plain.items()))
    assert list(packed(backwards)) == list(plain)
    assert b"".join(packed(backwards).pieces()) == b"".join(packed(plain).pieces())


@pytest.mark.parametrize("count", [0, 1, PIECE - 1, PIECE, PIECE + 1, 500])
def test_its_pieces_are_the_canonical_json(count):
    """Joined they are what encoding the records at once gives."""
    plain = sources(count)
    assert b"".join(packed(plain).pieces()) == msgspec.json.encode(plain, order="sorted")


def test_one_record_is_had_undecoded():
    """As its canonical JSON, to be copied into a larger document."""
    plain = sources(500)
    assert bytes(packed(plain).raw_json("s00007")) == encode(plain["s00007"])


def test_an_id_is_entered_once():
    """The second would be lost or the first, and nobody would know."""
    made = packed(sources(500))
    with pytest.raises(KeyError):
        made.add("s00007", Source(uri="x", kind="file"))


def test_what_is_discarded_is_gone():
    """From lookups, from the length and from the bytes."""
    plain = sources(500)
    made = packed(plain)
    made.discard("s00007")
    del plain["s00007"]
    assert made == plain
    assert b"".join(made.pieces()) == encode(plain)
    with pytest.raises(KeyError):
        made["s00007"]


def test_copy_is_independent():
    original = packed(sources(20))
    copy = original.copy()
    copy.discard("s00001")
    copy.discard("s00002")
    copy.add("s00002", Source(uri="other", kind="file"))
    assert original == sources(20)
    assert [name for name in original if not has_same_record(original, copy, name)] == ["s00001", "s00002"]


def test_changed_removed_and_added_records_differ():
    other = sources(4) | {"s00001": Source(uri="other", kind="file")}
    del other["s00002"]
    assert list_different(packed(sources(3)), packed(other)) == ["s00001", "s00002", "s00003"]


def test_candidates_have_one_of_the_values():
    records = packed(sources(20) | {"t": Source(uri='"ä".*', kind="file")})
    assert [name for name, _ in candidates(records, "uri", "a/1", '"ä".*')] == ["s00001", "t"]


@pytest.mark.parametrize(("size", "passes"), [(0, 2), (10**6, 1)])
def test_blocks_stay_open_up_to_a_size(monkeypatch, size, passes):
    records, calls, decompress = packed(sources(100)).copy(), [], zlib.decompress
    monkeypatch.setattr(zlib, "decompress", lambda data: calls.append(data) or decompress(data))
    records.keep_open(size)
    assert dict(records) == dict(records) == sources(100)
    assert len(calls) == passes * len(set(calls))


def test_new_blocks_are_not_compressed_up_to_a_size():
    records, size = PackedRecords(Source), 10_000
    records.keep_open(size)
    for identity, record in sources(100).items():
        records.add(identity, record)
    assert size / 2 < sum(len(block) for block in records._blocks if b"x" * 200 in block) < size * 1.1
    assert dict(records) == sources(100)


@pytest.mark.parametrize("size", [0, 10**6])
def test_candidates_are_found_in_closed_and_open_blocks_while_records_are_replaced(size):
    records = packed(sources(100))
    records.keep_open(size)
    for _ in range(2):
        found = []
        for name, record in candidates(records, "uri", "a/0", "a/50", "a/99"):
            records.discard(name)
            records.add(name, record)
            found.append(name)
        assert found == ["s00000", "s00050", "s00099"]


def test_an_argument_of_a_command_is_stored_as_text():
    assert encode([create_field("prod", 1)]) == b'["prod"]'
    assert encode([create_field("\udc80", 1)]) == encode(["\udc80"])
    with pytest.raises(TypeError):
        encode(object())
