"""Return the text of a file at the time when a command reads it.

This includes text that the script writes, edits with `sed -i` and `yq -i`, and the output of `envsubst` and pipes.
The text is None if the file does not exist or an edit is not supported.
"""

import json
import re
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files.path_patterns import matches
from auditor.analysis.steps.files.workspace import join_path
from auditor.analysis.steps.images.digest_origin import locate_file
from auditor.readers.shell.printed import BLANK
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.references import mask_references, split_words
from auditor.readers.text.yaml import TextError, parse

MAX_TEXT = 256 * 1024
MAX_EDITED = 4 * 1024 * 1024
MAX_MATCHES = 40
MAX_LINE = 500  # for regular expressions with `.*`
_VARIABLE = re.compile(r"\$\{([A-Za-z_][A-Za-z0-9_]*)\}|\$([A-Za-z_][A-Za-z0-9_]*)")
_ASSIGNMENT = re.compile(r"\s*(\.[A-Za-z0-9_.\[\]\"-]{1,200})\s*\|?=\s*(.{1,2000}?)\s*", re.DOTALL)
_ENVIRONMENT = re.compile(r"(?:str)?env\(\s*\$?([A-Za-z_][A-Za-z0-9_]*)\s*\)")
_STEP = re.compile(r"\.\"([^\"]+)\"|\.?([A-Za-z0-9_-]+)|\[(\d{1,3})\]|\[\"([^\"]+)\"\]")


def read_file(name: str, command: Command, context: JobContext, depth: int = 0) -> str | None:
    """Return the text of a file, None if it is unknown. Raises Unreadable."""
    downloaded = context.actions.storage.by_path.get(locate_file(name, context))
    paths = [downloaded.name] if downloaded is not None and downloaded.job else []
    for path in [*candidate_paths(name, context), *paths]:
        if path in context.actions.edited_texts:
            if context.actions.edited_texts[path] is None:
                context.workspace.text(path, {})  # raises Unreadable, so that an unreadable file is reported as a gap
            return context.actions.edited_texts[path]
        if path in command.files:
            written = command.files[path]
            writer = context.actions.file_writers.get(path, command)
            return resolve_output(written, writer, context, depth + 1) if written.startswith("$(") else written
        text = context.workspace.text(path, {})
        if text is not None:
            return text if len(text) <= MAX_TEXT else None
    return None


def candidate_paths(name: str, context: JobContext) -> list[str]:
    """Return the paths that a relative path can stand for: in the current folder, and in the folder where the script
    started."""
    path, folder = name.removeprefix("./"), context.actions.current.get("folder", "")
    return list(dict.fromkeys([join_path(folder, path), path])) if folder and not path.startswith("/") else [path]


def change_folder(command: Command, context: JobContext) -> None:
    """Record the current folder after `cd FOLDER`."""
    folder = next((word for word in command.words[1:] if not word.startswith("-")), "")
    if "$" not in folder and not command.conditional:
        current, leaves = context.actions.current, not folder or folder.startswith(("/", "~"))
        current["folder"] = "" if leaves else join_path(current.get("folder", ""), folder)


def resolve_output(text: str, command: Command, context: JobContext, depth: int = 0) -> str | None:
    """Return the output of a command such as `$(cat FILE | envsubst)`. Other texts are returned unchanged. Raises
    Unreadable."""
    if not text.startswith("$("):
        return text or None
    if not text.endswith(")") or depth > 4:
        return None
    output: str | None = None
    for number, segment in enumerate(_split_pipe(text[2:-1])):
        words = [word.replace(BLANK, " ") for word in split_words(segment)]
        output = _segment_output(words, output, command, context, depth, first=number == 0)
        if output is None:
            return None
    return output


def _split_pipe(text: str) -> list[str]:
    """Return the commands of a pipe."""
    mask, commands, start = mask_references(text), list[str](), 0
    for match in re.finditer(r" \| ", mask):
        commands.append(text[start : match.start()])
        start = match.end()
    return [*commands, text[start:]]


def _segment_output(
    words: list[str], stdin: str | None, command: Command, context: JobContext, depth: int, *, first: bool
) -> str | None:
    """Return the output of one command of a pipe, None if it is unknown."""
    name = words[0].rsplit("/", 1)[-1] if words else ""
    if name == "cat" and first:
        names = [name for word in words[1:] if not word.startswith("-") for name in _expand(word, command, context)]
        texts = [read_file(name, command, context, depth) for name in names]
        return "\n---\n".join(text for text in texts if text is not None) if texts and None not in texts else None
    if name == "envsubst" and stdin is not None:
        variables = set(re.findall(r"\$\{?([A-Za-z_][A-Za-z0-9_]*)", " ".join(words[1:])))
        return _replace(_VARIABLE, lambda match: _substitute_variable(match, command, variables), stdin, context)
    if name == "sed":
        commands, files = _parse_sed(words)
        if first and len(files) == 1:
            stdin = read_file(files[0], command, context, depth)
        return _apply_sed(stdin, commands, context)
    if name in {"tee", "cat"}:
        return stdin
    return None


def _expand(word: str, command: Command, context: JobContext) -> list[str]:
    """Return the files of the repository that match a pattern such as `k8s/*.tpl`. Return the word itself if the job has
    written files that can match. Raises Unreadable."""
    folder, slash, pattern = word.rpartition("/")
    if "*" not in pattern or "$" in word or "*" in folder:
        return [word]
    edited = [path for path in context.actions.edited_texts if "*" in path or "$" in path]
    if any(matches(pattern, path.rpartition("/")[2]) for path in (*command.files, *edited)):
        return [word]
    files = context.workspace.files(candidate_paths(folder or ".", context)[0])
    names = sorted(f"{folder}{slash}{name}" for name in files if "/" not in name and matches(pattern, name))
    return names if 0 < len(names) <= MAX_MATCHES else [word]


def _substitute_variable(match: re.Match[str], command: Command, variables: set[str]) -> str:
    name = match[1] or match[2]
    return command.variable(name) or match[0] if not variables or name in variables else match[0]


def record_edit(command: Command, context: JobContext) -> bool:
    """Record how `sed -i` or `yq -i` changes a file. Returns False for other commands."""
    words = list(map(str, command.words)) if command.name in {"sed", "yq"} else []
    for path in command.writes:
        context.actions.file_writers.pop(path, None)
        if command.name == "envsubst":
            context.actions.file_writers[path] = command
    if command.name == "sed" and any(word.startswith(("-i", "--in-place")) for word in words[1:]):
        commands, files = _parse_sed(words)
        with suppress(Unreadable):  # the command that reads the files has a gap
            files = [name for word in files for name in _expand(word, command, context)]
        for file in files:
            _record_edited_text(file, command, context, lambda text: _apply_sed(text, commands, context))
        return True
    if command.name == "yq" and {"-i", "--inplace"} & set(words[1:]):
        plain = [word for word in words[1:] if not word.startswith("-") and word not in {"e", "eval"}]
        for file in plain[1:]:
            _record_edited_text(file, command, context, lambda text: apply_yq(text, plain[0], command))
        return True
    return False


def _record_edited_text(file: str, command: Command, context: JobContext, change: Any) -> None:
    path = candidate_paths(file, context)[0]
    try:
        before = read_file(file, command, context)
    except Unreadable:
        before = None
    for candidate in candidate_paths(file, context):
        if context.workspace.path(candidate) is not None:
            path = candidate
    context.actions.edited_texts[path] = change(before) if before is not None and not command.conditional else None


def _parse_sed(words: list[str]) -> tuple[list[str], list[str]]:
    """Return the commands and the files in the arguments of `sed`."""
    commands, plain, remaining = list[str](), list[str](), iter(words[1:])
    for word in remaining:
        if word in {"-e", "--expression"}:
            commands.append(next(remaining, ""))
        elif word.startswith("-e"):
            commands.append(word[2:])
        elif word and not word.startswith("-"):
            plain.append(word)
    return (commands, plain) if commands else (plain[:1], plain[1:])


def _apply_sed(text: str | None, commands: list[str], context: JobContext) -> str | None:
    """Apply the `s` commands of `sed` to a text.  Return None for other commands."""
    for command in commands:
        parts = _split_substitution(command.strip())
        pattern = _compile_pattern(parts[1]) if parts is not None else None
        if text is None or parts is None or pattern is None or len(text) > MAX_TEXT:
            return None
        replacement = re.sub(r"\\([/|#,@&.:])", r"\1", parts[2])
        if re.search(r"\\\d", replacement):
            return None
        if ".*" in pattern.pattern and any(len(line) > MAX_LINE for line in text.split("\n")):
            return None
        text = _replace(pattern, lambda _: replacement, text, context, replace_all="g" in parts[3])  # noqa: B023 - used at once
    return text


def _replace(
    pattern: re.Pattern[str],
    replacement: Callable[[re.Match[str]], str],
    text: str,
    context: JobContext,
    *,
    replace_all: bool = True,
) -> str | None:
    """Replace the first match of each line, or all.  Return None if the result is too large."""
    context.actions.edited_size += len(text)
    if context.actions.edited_size > MAX_EDITED:
        return None
    parts, size = list[str](), 0
    for line in text.split("\n"):
        start = 0
        for match in pattern.finditer(line):
            parts += [line[start : match.start()], replacement(match)]
            size += len(parts[-1])
            start = match.end()
            if size > MAX_TEXT:
                return None
            if not replace_all:
                break
        parts += [line[start:], "\n"]
    return "".join(parts[:-1])


def _split_substitution(command: str) -> list[str] | None:
    """Return the parts of a `sed` command such as `s|a|b|g`, None for other commands."""
    if len(command) < 4 or command[0] != "s" or command[1].isalnum():
        return None
    separator, parts, mask = command[1], [""], mask_references(command)
    index = 1
    while index < len(command):
        if mask[index] == "\\" and index + 1 < len(command):
            parts[-1] += command[index : index + 2]
            index += 2
            continue
        if mask[index] == separator:
            parts.append("")
        else:
            parts[-1] += command[index]
        index += 1
    return parts if len(parts) == 4 and set(parts[3]) <= set("gI") else None


def _compile_pattern(text: str) -> re.Pattern[str] | None:
    """Compile a basic regular expression that consists of plain text, `.`, `.*`, `^` and `$`. Returns None for
    others."""
    parts = re.sub(r"\\([./|#,@:{}$-])", lambda match: f"\ue002{ord(match[1]):x};", text)
    start, end = parts.startswith("^"), parts.endswith("$") and not parts.endswith("\\$")
    body = parts[start : len(parts) - end]
    if set(body) & set("\\[]^+?()") or body.count(".*") > 2 or len(body) > 500:
        return None
    plain = ".*".join(".".join(re.escape(fragment) for fragment in piece.split(".")) for piece in body.split(".*"))
    plain = re.sub("\ue002([0-9a-f]+);", lambda match: re.escape(chr(int(match[1], 16))), plain)
    return re.compile(("^" if start else "") + plain + ("$" if end else ""))


def apply_yq(text: str, expression: str, command: Command) -> str | None:
    """Apply assignments such as `.a.b = strenv(NAME) | .c = "x"` to a YAML text. Returns None if an expression is not
    supported."""
    try:
        documents = [document.plain() for document in parse(text)] or [{}]
    except TextError:
        return None
    for assignment in expression.split(" | "):
        parts = _ASSIGNMENT.fullmatch(assignment)
        if parts is None:
            return None
        variable = _ENVIRONMENT.fullmatch(parts[2])
        value = (
            (command.variable(variable[1]) or f"${{{variable[1]}}}") if variable is not None else parts[2].strip("'\"")
        )
        if variable is None and parts[2][:1] == ".":
            return None
        steps = ["".join(groups) for groups in _STEP.findall(parts[1])]
        if not all(_set_value(document, steps, value) for document in documents):
            return None
    return "\n---\n".join(json.dumps(document, ensure_ascii=False, default=str) for document in documents)


def _set_value(document: Any, steps: list[str], value: str) -> bool:
    for step in steps[:-1]:
        if isinstance(document, list) and step.isdigit() and int(step) < len(document):
            document = document[int(step)]
        elif isinstance(document, dict):
            document = document.setdefault(step, {})
        else:
            return False
    if isinstance(document, dict) and steps:
        document[steps[-1]] = value
        return True
    return False
