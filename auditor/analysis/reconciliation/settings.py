"""Find the settings that may let a framework or a migration tool change the schema on its own."""

import re
from collections.abc import Iterable, Iterator, Sequence
from fnmatch import fnmatchcase

from auditor.analysis.reconciliation.shapes.migrations import (
    SETTINGS_FILES,
    TOOL_OPTIONS,
    is_harmless_sql,
    is_safe_setting,
)
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.readers.text.yaml import Node, TextError, parse

type Setting = tuple[str, str, int]
"""The name, the value and the line of a setting."""

_LINE = re.compile(r"""\s*(?:\[(?P<section>.+)\]|(?P<name>[%\w][\w.,-]*)\s*[=:]\s*["']?(?P<value>[^\s"']*).*)\s*""")
_BUILD_PLACEHOLDER = re.compile(r"(?<!\S)@[\w.-]+@")
"""Maven replaces it before the file is parsed, and it is no valid YAML."""
_OPTION = re.compile(r"""(?<![\w-])(?:-D|--)([\w.-]+)=["']?([^\s"']*)""")
_MAX_DEPTH = 12


def is_for_other_stage(name: str) -> bool:
    """Return whether the name of a file, a folder, a profile or a stage shows that production does not use it."""
    return names_other_environment(name) or "local" in re.split(r"[._-]", name.lower())


def find_tool(name: str) -> str | None:
    """Return the tool whose name the keys of a settings file omit, None if the file has no settings for production."""
    tool = next((tool for glob, tool in SETTINGS_FILES.items() if fnmatchcase(name, glob)), None)
    return None if tool is None or is_for_other_stage(name) else tool


def find_unlisted_option(tool: str, arguments: Sequence[str]) -> str:
    """Return the name of the first option of a migration tool that is not known to be safe, or ""."""
    globs = f"{TOOL_OPTIONS['*']} {TOOL_OPTIONS.get(tool, '')}".split()
    for word, following in zip(arguments, [*arguments[1:], ""], strict=False):
        name, equals, value = word.partition("=")
        if not (re.match(r"--?[A-Za-z]", name) or (equals and tool in {"rails", "rake"})):  # such as `VERSION=1`
            continue
        key, value = re.sub(r"[^a-z0-9]", "", name.lower()), value if equals else following
        if tool in SETTINGS_FILES.values() and key in {"configfiles", "defaultsfile"}:
            is_safe = all(find_tool(path.rpartition("/")[2]) for path in value.split(","))
        elif tool in {"flyway", "liquibase"} and not any(fnmatchcase(key, glob) for glob in globs):
            is_safe = is_harmless_sql(value) if key == "initsql" else is_safe_setting(tool + key, value)
            is_safe |= tool == "liquibase" and name.startswith("-D")  # a parameter of the changelog
        else:
            is_safe = any(fnmatchcase(key, glob) for glob in globs)
        if not is_safe:
            return name
    return ""


def list_in_variables(variables: Iterable[tuple[str, str]]) -> Iterator[Setting]:
    """Yield the unlisted settings among variables, files by their names, and the options in their values."""
    for name, value in variables:
        if find_tool(name) is not None:
            yield from list_in_file(name, value)
        else:
            settings = [(name, value), *_OPTION.findall(value)]
            yield from ((key, text, 1) for key, text in settings if not is_safe_setting(key, text))


def list_in_file(name: str, text: str) -> Iterator[Setting]:
    """Yield the unlisted settings in a file. A file that cannot be parsed counts as one setting."""
    text = _BUILD_PLACEHOLDER.sub("value", text)
    try:
        is_tree = name.endswith((".json", ".yaml", ".yml"))
        documents = [list(_flatten(node, "")) for node in parse(text)] if is_tree else [list(_read_lines(text))]
    except TextError:
        yield name, text, 1
        return
    tool = find_tool(name) or ""
    for settings in documents:
        profiles = [value for key, value, _ in settings if key.endswith((".on-profile", "spring.profiles"))]
        if not profiles or not all(is_for_other_stage(each) and "!" not in each for each in profiles):
            for key, value, line in settings:
                profile, _, rest = key.partition(".")  # Quarkus writes `%dev.NAME`
                own = rest if profile.startswith("%") else key
                is_used = own == key or not all(map(is_for_other_stage, profile[1:].split(",")))
                if is_used and not is_safe_setting(own if own.startswith(tool) else f"{tool}.{own}", value):
                    yield own, value, line


def _read_lines(text: str) -> Iterator[Setting]:
    section = ""
    for number, line in enumerate(text.splitlines(), 1):
        if (match := _LINE.fullmatch(line)) and match["section"]:
            section = f"{match['section']}."
        elif match:
            yield section + match["name"], match["value"], number


def _flatten(node: Node, path: str) -> Iterator[Setting]:
    if not (node.entries or node.items):
        yield path.lstrip("."), node.text, node.line
    elif path.count(".") < _MAX_DEPTH:
        for key, child in node.entries.items() if node.entries else (("", each) for each in node.children()):
            yield from _flatten(child, f"{path}.{key}" if key else path)
