"""Evaluate the usual substitutions with which a script finds its own folder, and the other scripts in it."""

import posixpath
import re

from auditor.readers.shell.state import State

WORKSPACE = "/workspace"
_MAX_LENGTH = 200
_CURRENT = ("$(pwd)", "$(pwd -P)", "`pwd`", "$PWD", "${PWD}")
_QUOTES = re.compile(r"""["']|(?<= )(?:-- |-P |-L )| ?(?:[&12]?> ?/dev/null|2>&1)|CDPATH=\S* """)
_VARIABLE = re.compile(r"\$\{(\w+)(?:\[0\])?(?::-\$0)?\}|\$(\w+)")
_PROGRAM = re.compile(r"dirname|realpath|readlink|pwd|--show-toplevel")
_PATH = rf"({WORKSPACE}(?:/[\w.@+/-]*)?)"
_SUBSTITUTION = re.compile(
    rf"\$\( ?(?:dirname {_PATH}|(?:realpath(?: -s)?|readlink -[ef]) {_PATH}|cd {_PATH} ?(?:&&|;) ?pwd(?: -[LP])?"
    r"|git rev-parse --show-toplevel) ?\)"
)


def locate_script(path: str, folder: str) -> str:
    """Return the absolute path of a script that is started from a folder of the workspace."""
    return posixpath.normpath(posixpath.join(WORKSPACE, folder, path))


def resolve_current_folder(path: str, state: State) -> str:
    """Return a path such as `$(pwd)/lib.sh` relative to the workspace. A variable may contain an earlier folder."""
    first, _, rest = path.partition("/")
    is_written = any(word.raw.lstrip('"').startswith(_CURRENT) for word in state.written_words[1:2])
    return (
        posixpath.join(state.folder, rest) if first in _CURRENT and is_written and not state.has_left_folder else path
    )


def evaluate_folder(text: str, state: State) -> str:
    """Return the path that a substitution such as `$(cd "$(dirname "$0")" && pwd)` prints, "" for other commands."""
    if not state.started_script or len(text) > _MAX_LENGTH or not _PROGRAM.search(text):
        return ""
    own = {"0": (state.started_script,), "BASH_SOURCE": (state.current_script,)}

    def insert(name: str, written: str) -> str:
        state.note_variable(name)
        values = own.get(name) or state.variables.get(name, ())
        return values[0] if len(values) == 1 else written

    text = f"$({text[1:-1]})" if text.startswith("`") else text
    text = _VARIABLE.sub(lambda match: insert(match[1] or match[2], match[0]), _QUOTES.sub("", text))
    while (match := _SUBSTITUTION.search(text)) is not None:
        path = posixpath.dirname(match[1]) if match[1] else match[2] or match[3] or WORKSPACE
        text = text[: match.start()] + posixpath.normpath(path) + text[match.end() :]
    return text if f"{text}/".startswith(f"{WORKSPACE}/") and "$" not in text else ""
