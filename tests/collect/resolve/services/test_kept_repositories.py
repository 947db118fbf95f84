"""The repositories that several services share stay in memory only up to a limit."""

from unittest.mock import Mock

import pytest

from auditor.collect.resolve.services import handovers
from auditor.model.place import At


@pytest.mark.parametrize(("facts", "read"), [(1, "abc"), (2000, "abcb")])
def test_the_least_recently_used_repository_is_removed(monkeypatch, facts, read):
    names = []
    monkeypatch.setattr(handovers, "Repository", lambda _audit, _accounts, name, *_: names.append(name) or name)
    kept = handovers.Handovers(Mock(hosted_name=str, list_ids=lambda *_: range(facts)), Mock())
    assert "".join(kept.other(name, At(source="a", line=1)) for name in "abacab") == "abacab"
    assert "".join(names) == read
