"""Find the texts that JavaScript copies to outputs and variables, and the places in which JSON stays data."""

import re
from collections.abc import Mapping

_KEEPING = r"\??\.(?:trim\w*|slice|substring|split|to(?:Lower|Upper)Case)\([^()\n]*\)|\[\d+\]"
_COPY = re.compile(rf"""(\w+)((?:\??\.\w+\b(?!\())*)(?:{_KEEPING})*(?: *(?:\|\||\?\?) *(?:''|""))?""")
_CONSTANT = re.compile(r"(?m)\bconst (\w+) *= *(.{1,200}?);?$")
_WRITE = re.compile(r"""(?m)(setOutput|exportVariable)\(\s*['"]([\w-]+)['"],\s*(.{1,200}?)(?:\);?)?$""")
_RETURN = re.compile(r"(?m)^return (.{1,200}?);?$")
_LITERAL = re.compile(r"""true|false|\d+|'[^']*'|"[^"]*\"""")
_VALIDATES = re.compile(r"\.(?:test|match|includes|has)\(|isNaN|isInteger|\bswitch\b")
_CONTEXTS = {"context.payload.": "github.event.", "process.env.": "env."}
_JSON = re.compile(r"(?i)\$\{\{\s*toJSON\([\w.*-]+\)\s*\}\}")
_CLOSED = re.compile(r"""'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|`[^`\\]*`|//.*\n|/\*[^*]*\*/""")
_HERE_DOCUMENT = re.compile(r"""(?m)^[ \t]*(?:cat|jq|tee)\b[^|\n]*<<-? *(['"])\w+\1[^|\n]*\n[ \t]*\Z""")


def find_copies(script: str) -> dict[tuple[bool, str], list[str]]:
    """Return (whether the target is a variable, its name) -> its values, such as `github.event.issue.title`, or "" for
    a value that is no copy. A script that may check its texts has no copies."""
    constants, copies = dict(_CONSTANT.findall(script)), dict[tuple[bool, str], list[str]]()
    writes = [*_WRITE.findall(script), *(("", "result", value) for value in _RETURN.findall(script))]
    for function, name, value in writes:
        path = "" if _VALIDATES.search(script) else _resolve(value, constants)
        copied = next((_CONTEXTS[start] + path.removeprefix(start) for start in filter(path.startswith, _CONTEXTS)), "")
        if not _LITERAL.fullmatch(value):
            copies.setdefault((function == "exportVariable", name), []).append(copied)
    return copies


def _resolve(value: str, constants: Mapping[str, str]) -> str:
    """Return the property of which a value is a part, "" for other values."""
    path = ""
    for _ in range(5):
        if (match := _COPY.fullmatch(value)) is None:
            break
        path = match[2].replace("?", "") + path
        if match[1] not in constants:
            return match[1] + path
        value = constants[match[1]]
    return ""


def is_json_literal(script: str, start: int, end: int, *, is_shell: bool) -> bool:
    """Return whether an expression is `toJSON` in a quoted here-document, or in JavaScript outside of a string."""
    if not _JSON.fullmatch(script[start:end]):
        return False
    if is_shell:
        return _HERE_DOCUMENT.search(script[max(start - 300, 0) : start]) is not None
    before = _CLOSED.sub("", script[:start]).rstrip()
    is_open = bool(set("'\"`") & set(before)) or "/*" in before or "/" in before.rpartition("\n")[2]
    return not is_open and before.endswith(("=", "(", ",", ":", "["))
