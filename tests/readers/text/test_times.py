"""Times as evidence and records have them."""

import pytest

from auditor.readers.text.times import format_time, now, parse_time, seconds_between


@pytest.mark.parametrize("text", ["2026-11-24T14:30:00Z", "2026-11-24T14:30:00", "2026-11-24T16:30:00+02:00"])
def test_a_time_without_an_offset_is_one_in_utc(text):
    """So any two times can be compared."""
    assert seconds_between("2026-11-24T14:30:00Z", text) == 0
    assert seconds_between("2026-11-24", text) == 14 * 3600 + 30 * 60


def test_what_is_written_can_be_read_again():
    said = now()
    assert format_time(parse_time(said)) == said


def test_no_time_is_refused():
    with pytest.raises(ValueError, match="yesterday"):
        seconds_between("yesterday", "2026-11-24T14:30:00Z")
