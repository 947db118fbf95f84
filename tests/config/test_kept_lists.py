"""`auditor init --force` copies waivers and confirmations to the new file."""

from pathlib import Path

import pytest

from auditor.config.kept_lists import keep_lists
from auditor.errors import ConfigurationError

HEAD, HINT = "new: 1\n# option: 2\n", "# paste below\n"
EMPTY = f"{HINT}waivers:\n"
LIST = "# SEC-12\n\nwaivers:  # é\n- &x\n  a: >-\n    text\n# between\n- <<: *x\n  # last\n"
KEPT = {
    HEAD + HINT + LIST: LIST,
    f"old: 1\n{LIST}# about b\nb: 2\n": LIST,
    f"{LIST}#- a: ended\n\nb: 2\n": f"{LIST}#- a: ended\n",
    f"---\n{LIST}...\n": LIST,
    f"old: [\n{LIST}": LIST,
    "  old: 1\n  'waivers':\n    - a: 1\n": "'waivers':\n  - a: 1\n",
    '{"old": 1, "waivers": [{"count": 1}]}': "waivers:\n- count: 1\n",
    "confirmations: [{a: 1}] # c\nwaivers: []": f"confirmations: [{{a: 1}}] # c\n{EMPTY}",
    "old: [\nwaivers:\n": EMPTY,
    "old: [ # waivers:": EMPTY,
    "": EMPTY,
}


def keep(data):
    return keep_lists(Path("auditor.yaml"), data, HEAD + EMPTY)[0]


@pytest.mark.parametrize(("old", "kept"), KEPT.items())
def test_lists_keep_their_comments(old, kept):
    for encoding, newline in (("utf-8", "\n"), ("utf-8", "\r"), ("utf-8-sig", "\r\n"), ("utf-16", "\r\n")):
        assert keep(old.replace("\n", newline).encode(encoding)) == HEAD + HINT * (HINT not in kept) + kept


def test_lists_in_two_encodings_are_not_copied_with_wrong_letters():
    with pytest.raises(ConfigurationError, match="mixes two encodings"):
        keep("waivers:\n- a: Zoë\n".encode() + "# Müller\n".encode("cp1252"))


def test_lists_in_a_code_page_keep_their_letters():
    assert keep("waivers:\n- a: Zoë\n".encode("cp1252")).endswith("- a: Zoë\n")


@pytest.mark.parametrize(
    "old",
    [b"a: &x b\nwaivers:\n- c: *x\n", b"waivers:\n- a: [\n", b'{"waivers": [{"a": 1}]'],
)
def test_lists_that_cannot_be_copied_are_not_dropped(old):
    with pytest.raises(ConfigurationError, match="was not changed"):
        keep(old)
