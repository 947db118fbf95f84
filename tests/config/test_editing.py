"""Entries are added to a YAML file without other changes."""

from pathlib import Path

import pytest

from auditor.config.editing import extend_list
from auditor.errors import ConfigurationError

LAYOUTS = {
    "": "w:\n  - n: 1\n",
    "a: é # c": "a: é # c\nw:\n  - n: 1\n",
    "---\n a: 1\n...\n": "---\n a: 1\n w:\n   - n: 1\n...\n",
    "w: []  # c\n# d\na: 1\n": "w:  # c\n  - n: 1\n# d\na: 1\n",
    "w:\na: 1\n": "w:\n  - n: 1\na: 1\n",
    "w:\n- o: 1 # c\n\n# d\na: 1\n": "w:\n- o: 1 # c\n- n: 1\n\n# d\na: 1\n",
    "w:\n    - o: |\n        # text\na: 1\n": "w:\n    - o: |\n        # text\n    - n: 1\na: 1\n",
    "w:\n  - &x {o: 1}\n  - <<: *x": "w:\n  - &x {o: 1}\n  - <<: *x\n  - n: 1\n",
    "w: [{o: 1}, # c\n ]\n": 'w: [{o: 1}, {"n": 1} # c\n ]\n',
    '{"a": 1}\n': '{"a": 1, "w": [{"n": 1}]}\n',
}


def extend(data, replaced=()):
    return extend_list(Path("auditor.yaml"), data, "w", "  - n: 1\n", replaced)


@pytest.mark.parametrize(("before", "after"), LAYOUTS.items())
def test_layout_line_endings_and_encoding_stay(before, after):
    for encoding in ("utf-8", "utf-8-sig", "utf-16"):
        for newline in ("\n", "\r\n") if "\n" in before else ("\n",):
            old, new = (text.replace("\n", newline).encode(encoding) for text in (before, after))
            assert extend(old) == new


def test_a_code_page_stays_unless_it_lacks_a_new_character():
    data = "# Zoë\nw:\n".encode("cp1252")
    assert extend_list(Path("auditor.yaml"), data, "w", "- n: é\n").decode("cp1252") == "# Zoë\nw:\n  - n: é\n"
    with pytest.raises(ConfigurationError, match="cannot add `Ł` to `w`"):
        extend_list(Path("auditor.yaml"), data, "w", "- n: Ł\n")


def test_comments_of_a_replaced_entry_stay():
    assert extend(b"w:\n  # a\n  - o: 1 # b\n    p: 2\n  - q: 1\n", [0]) == b"w:\n  # a\n  # b\n  - q: 1\n  - n: 1\n"
    assert extend(b"w: [{o: 1}, {q: 1}]", [0]) == b'w: [{q: 1}, {"n": 1}]'


@pytest.mark.parametrize("data", [b"w: &x\n  - o: 1\na: *x\n", b"a: &x []\nw: *x\n"])
def test_edit_that_changes_another_value_is_rejected(data):
    with pytest.raises(ConfigurationError, match="was not changed"):
        extend(data)


def test_last_entry_is_replaced():
    assert extend(b"w:\n  - q: 1\n  - o: 1", [1]) == b"w:\n  - q: 1\n  - n: 1\n"
    assert extend(b"w: [{o: 1}, {q: 1}]", [1]) == b'w: [{o: 1}, {"n": 1}]'
    assert extend(b"w: [{o: 1}, {q: 1}, ]", [0, 1]) == b'w: [{"n": 1} ]'
