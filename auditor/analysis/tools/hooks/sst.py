"""Read the configuration of `sst deploy`. It waits for a container service only if the service sets `wait: true`."""

import posixpath
import re
from typing import Literal

from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.steps.scripts.key_values import find_closing_bracket
from auditor.analysis.tools.unread import Invocation
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable

_MAX_FILES = 300
_CONFIGURATION = re.compile(r"(?:^|/)sst\.config\.[cm]?[jt]s$")
_IMPORT = re.compile(r"""(?:from |import ?\(?|readdir\w*\()\s{0,20}["'`](\.{1,2}/[\w./-]*)""")
_COMMENT = re.compile(r"(?m)^[ \t]*(?://|/?\*).*")
_SERVICE = re.compile(r"(?:\baws\.Service(?:\.v1)?|\.addService)\(")
_HIDDEN_SERVICE = re.compile(r"""\bService\(|(?:from |import ?\(?)["'`][@~#](?!aws-|pulumi/|types/)""")
"""A service under another name, or an import from another package of the repository, which can contain one."""
_RUNS_COMMANDS = re.compile(r"\b(?:local|remote)\.(?:Command|run)\b|\bdynamic\.Resource|child_process")
_EXISTING_IMAGE = re.compile(r"\bimage(?:,|:\s{0,40}[^\s{])")
_WAIT = re.compile(r"(?m)(?<![\w.])wait(?:ForSteadyState)?(?: ?: ?([^,}\n]+)|,)")


def note_waiting(command: Command, context: JobContext) -> bool:
    """Add to the clues of a command that its application does not wait, or may not."""
    if not command.is_expanded and (waits := find_waiting(context)) != "deployment":
        context.actions.clues.setdefault(command.at, Clues()).waits = waits
    return False


def find_waiting(context: JobContext) -> Literal["", "deployment", "unknown"]:
    """Return what the application in the current folder waits for, as in `Touch.waits`."""
    try:
        texts = [_COMMENT.sub("", text) for text in _read_application(context)]
    except Unreadable:
        return "unknown"
    services = [part for text in texts for part in _SERVICE.split(text)[1:]]
    values = [{value.strip() for value in _WAIT.findall(part[: find_closing_bracket(part, 0)])} for part in services]
    if all(each == {"true"} for each in values):
        return "unknown" if any(_HIDDEN_SERVICE.search(_SERVICE.sub("", text)) for text in texts) else "deployment"
    has_shared_setting = sum(len(_WAIT.findall(text)) for text in texts) > sum(map(len, values))
    return "" if {"false"} in values or (set() in values and not has_shared_setting) else "unknown"


def builds_image(deployment: Invocation, context: JobContext) -> bool:
    """Return whether a service has no existing image, so that the deployment builds one. Raises Unreadable."""
    services = (part for text in _read_application(context) for part in _SERVICE.split(_COMMENT.sub("", text))[1:])
    return any(not _EXISTING_IMAGE.search(part[: find_closing_bracket(part, 0)]) for part in services)


def select_passed_variables(names: set[str], context: JobContext) -> set[str]:
    """Return the variables that the configuration only passes on as `NAME: process.env.NAME`. The first word of the name
    must not occur otherwise, because a provider with this name reads the variable itself."""
    try:
        text = _COMMENT.sub("", "\n".join(_read_application(context)))
    except Unreadable:
        return set()

    def is_passed(name: str) -> bool:
        rest, count = re.subn(rf"\b{name}: *process\.env\.{name}\b", "", text)
        return count > 0 and name not in rest and not re.search(rf"\b{name.partition('_')[0].lower()}\b", rest)

    return set() if _RUNS_COMMANDS.search(text) else set(filter(is_passed, names))


def _read_application(context: JobContext) -> list[str]:
    """Return the configuration and the files that it imports. Without one in the current folder, return those of all
    applications. Raises Unreadable."""
    files = [name for name in context.workspace.all_files() if name.endswith((".js", ".mjs", ".mts", ".ts"))]
    paths = list(filter(_CONFIGURATION.search, files))
    paths = [path for path in paths if (posixpath.dirname(path) or ".") == context.folder] or paths
    texts = list[str]()
    for path in paths:
        if len(paths) > _MAX_FILES:
            raise Unreadable(f"the application has more than {_MAX_FILES} source files")
        texts.append(context.workspace.text(path, {}) or "")
        modules = (posixpath.join(posixpath.dirname(path), each) for each in _IMPORT.findall(texts[-1]))
        stems = {posixpath.normpath(module).removesuffix(".js").removesuffix(".ts") for module in modules}
        starts = tuple(stem + end for stem in stems for end in "./")
        paths += [name for name in files if name.startswith(starts) and name not in paths]
    return texts
