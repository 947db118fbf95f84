"""What requests say of who asks."""

import pytest

from auditor.errors import UsageError
from auditor.readers.http.authentication import ANONYMOUS, FixedHeader, basic, bearer, read_secret


def test_headers():
    """As RFC 7617 and RFC 6750 write them; a secret is in no representation, and answers for one are not for another."""
    assert basic("Aladdin", "open sesame") == "Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ=="
    assert FixedHeader(bearer("secret")).authorization("/") == "Bearer secret"
    assert "secret" not in repr(FixedHeader(bearer("secret")))
    logins = [*map(FixedHeader, (bearer("a"), bearer("b"), basic("a", "b"))), ANONYMOUS]
    assert len({login.audience for login in logins}) == 4


def test_a_secret_of_the_environment(monkeypatch):
    """Space around it is not part of it; what no header can hold is refused without being repeated."""
    monkeypatch.setenv("REGISTRY_TOKEN", " one\n")
    assert read_secret("REGISTRY_TOKEN") == "one"
    monkeypatch.delenv("REGISTRY_TOKEN")
    assert read_secret("REGISTRY_TOKEN") == ""
    monkeypatch.setenv("REGISTRY_TOKEN", "sec ret")
    with pytest.raises(UsageError, match="REGISTRY_TOKEN") as caught:
        read_secret("REGISTRY_TOKEN")
    assert "sec" not in str(caught.value) + caught.value.hint
