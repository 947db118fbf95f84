"""Replace the escapes of JSON that YAML does not have."""

import json
import re

_CODE_UNIT = r"\\u[dD]{}[0-9a-fA-F]{{2}}"
_HIGH, _LOW = _CODE_UNIT.format("[89abAB]"), _CODE_UNIT.format("[c-fC-F]")
_STRING = re.compile(r'"(?>[^"\\]++|\\.)*+"', re.DOTALL)
_ESCAPE = re.compile(rf"({_HIGH}{_LOW})|{_HIGH}|{_LOW}|\\.", re.DOTALL)
_BEGINNINGS = ("{", "[")


def replace_surrogates(text: str) -> str:
    r"""Return JSON with escaped surrogates as YAML can read them. Other texts are returned unchanged.

    A pair, such as `\ud83d\ude80`, becomes the escape of one character. A single surrogate becomes U+FFFD, as in Go.
    """
    if "\\u" not in text or not text.lstrip("\ufeff \t\r\n").startswith(_BEGINNINGS):
        return text
    return _STRING.sub(lambda string: _ESCAPE.sub(_replace_escape, string[0]), text)


def _replace_escape(escape: re.Match[str]) -> str:
    if escape[1]:
        character = json.loads(f'"{escape[1]}"')
        return f"\\U{ord(character):08x}"
    return "\\ufffd" if len(escape[0]) == len("\\ud83d") else escape[0]
