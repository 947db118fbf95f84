"""JSON that others signed."""

import pytest

from auditor.readers.oci.strict_json import InvalidContent, decode_base64, parse_json


@pytest.mark.parametrize(
    ("data", "value"),
    [
        (b'{"a":1,"b":[]}', {"a": 1, "b": []}),
        (b'{ "a": 1.50 }', {"a": 1.5}),
        (b'{"a":"x\\u0026y\\u003e"}', {"a": "x&y>"}),
        (b'{"a\\\\u0026":1,"a&":2}', {"a\\u0026": 1, "a&": 2}),
    ],
)
def test_it_is_read_however_it_is_written(data, value):
    """As an encoder writes it, with spaces, and with the escapes of Go."""
    assert parse_json(data) == value


@pytest.mark.parametrize(
    "data", [b'{"a":1,"a":1}', b'{"a": 1, "a": 2}', b'[{"b":{"a&":1,"a\\u0026":1}}]', b'{"a&":1,"a\\u0026":2}']
)
def test_a_key_that_stands_twice_is_refused(data):
    """Also where only one of the two is escaped: another reader may take the other one."""
    with pytest.raises(InvalidContent, match="duplicate key"):
        parse_json(data)


@pytest.mark.parametrize("text", ["QQ", "QQ==\n", "Q Q=", "QQ==QQ==", "Q===", "-_-_", "é", "QQ=", None])
def test_base64_holds_nothing_else(text):
    """No spaces, no lines, nothing after its end, and the letters of addresses only where they are asked for."""
    with pytest.raises(InvalidContent):
        decode_base64(text)


@pytest.mark.parametrize(("text", "data"), [("", b""), ("QQ==", b"A"), ("QQ", b"A"), ("-_-_", b"\xfb\xff\xbf")])
def test_base64_of_addresses_is_read(text, data):
    """Also without what fills it up."""
    assert decode_base64(text, url_safe=True) == data
