"""A worker analyzes equal files of several repositories once."""

from auditor.collect import parallel
from auditor.readers.text import yaml


def test_the_parts_of_a_batch_share_parsed_files(monkeypatch):
    monkeypatch.setattr(parallel, "_read_part", lambda _, text: yaml.parse(text)[0])
    first, second = parallel._read_batch((None, None), ["a: 1", "a: 1"])
    assert first is second
