"""The shortcuts of the search for secrets miss nothing."""

import pytest

from auditor.readers.text.redact import commands, formats
from auditor.readers.text.redact.parts import find_parts


@pytest.mark.parametrize(("module", "parts"), [(formats, formats._TOKENS), (commands, commands._POSITIONS)])
def test_each_part_is_found_in_any_position(module, parts):
    for first in parts:
        for text in (first, first[1:], first[:-1], f"é{first}\n", *(first + second for second in parts)):
            assert set(find_parts(text, module._SEARCHES)) == {part for part in parts if part in text}
