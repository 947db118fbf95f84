"""Find the settings that may let a framework or a migration tool change the schema on its own."""

import re
from collections.abc import Iterable, Iterator, Sequence
from fnmatch import fnmatchcase

from msgspec.structs import replace

from auditor.analysis.reconciliation.exemptions import hash_content
from auditor.analysis.reconciliation.shapes.migrations import (
    PROFILE_SETTINGS,
    SETTINGS_FILES,
    TOOL_OPTIONS,
    is_harmless_sql,
    is_safe_setting,
    normalize_name,
)
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.model.facts.reconciliation import Unaccounted
from auditor.readers.text.yaml import Node, TextError, parse

type Setting = tuple[str, str, int]
"""The name, the value and the line of a setting."""

_LINE = re.compile(r"""\s*(?:\[(?P<section>.+)\]|(?P<name>[%\w][\w.,-]*)\s*[=:]\s*["']?(?P<value>[^\s"']*).*)\s*""")
_BUILD_PLACEHOLDER = re.compile(r"(?<!\S)@[\w.-]+@")
"""Maven replaces it before the file is parsed, and it is no valid YAML."""
_OPTION = re.compile(r"""(?<![\w-])(?:-D|--)([\w.-]+)=["']?([^\s"']*)""")
_MAX_DEPTH = 12


def is_for_other_stage(name: str) -> bool:
    """Return whether the name of a file, a profile or a stage suggests that production does not use it."""
    return names_other_environment(name) or "local" in re.split(r"[._-]", name.lower())


def find_tool(name: str) -> str | None:
    """Return the tool whose name the keys of a settings file omit, None for other files."""
    return next((tool for glob, tool in SETTINGS_FILES.items() if fnmatchcase(name, glob)), None)


def find_unlisted_option(tool: str, arguments: Sequence[str]) -> str:
    """Return the first option of a migration tool that is not known to be safe, or ""."""
    globs = f"{TOOL_OPTIONS['*']} {TOOL_OPTIONS.get(tool, '')}".split()
    for word, following in zip(arguments, [*arguments[1:], ""], strict=False):
        name, equals, value = word.partition("=")
        if not (re.match(r"--?[A-Za-z]", name) or (equals and tool in {"rails", "rake"})):  # such as `VERSION=1`
            continue
        key, value = normalize_name(name), value if equals else following
        if tool in SETTINGS_FILES.values() and key in {"configfiles", "defaultsfile"}:
            files = [path.rpartition("/")[2] for path in value.split(",")]
            is_safe = all(find_tool(each) and not is_for_other_stage(each) for each in files)
        elif tool in {"flyway", "liquibase"} and not any(fnmatchcase(key, glob) for glob in globs):
            is_safe = is_harmless_sql(value) if key == "initsql" else is_safe_setting(tool + key, value)
            is_safe |= tool == "liquibase" and name.startswith("-D")  # a parameter of the changelog
        else:
            is_safe = any(fnmatchcase(key, glob) for glob in globs)
        if not is_safe:
            return word
    return ""


def list_in_variables(variables: Iterable[tuple[str, str]], item: Unaccounted) -> Iterator[Unaccounted]:
    """Yield a copy of `item` for each unlisted setting among variables, files by their names, and the options in their
    values. Settings that select profiles get one too."""
    for name, value in variables:
        if find_tool(name) is not None:
            yield from list_in_file(name, value, item)
        else:
            for key, text in ((name, value), *_OPTION.findall(value)):
                yield from _describe(key, text, item)


def list_in_file(name: str, text: str, item: Unaccounted) -> Iterator[Unaccounted]:
    """Yield the same items for a file. A file that cannot be parsed counts as one setting."""
    text, tool = _BUILD_PLACEHOLDER.sub("value", text), find_tool(name) or ""
    item = _limit_to_profiles(item, [name])
    try:
        is_tree = name.endswith((".json", ".yaml", ".yml"))
        documents = [list(_flatten(node, "")) for node in parse(text)] if is_tree else [list(_read_lines(text))]
    except TextError:
        yield replace(item, text=name, known=hash_content(text), is_setting=True)
        return
    for settings in documents:
        profiles = [value for key, value, _ in settings if key.endswith((".on-profile", "spring.profiles"))]
        for key, value, line in settings:
            profile, _, rest = key.partition(".")  # Quarkus writes `%dev.NAME`
            own, names = (rest, profile[1:].split(",")) if profile.startswith("%") else (key, profiles)
            located = replace(item, at=replace(item.at, line=line)) if item.kind == "file" else item
            yield from _describe(own, value, _limit_to_profiles(located, names), "" if own.startswith(tool) else tool)


def _limit_to_profiles(item: Unaccounted, names: list[str]) -> Unaccounted:
    """Return an item that counts only if production selects one of these profiles or files for other stages."""
    if item.selectors or not all(is_for_other_stage(each) and "!" not in each for each in names):
        return item
    return replace(item, selectors=list(filter(is_for_other_stage, _list_profiles(" ".join(names)))) or names)


def _describe(name: str, value: str, item: Unaccounted, tool: str = "") -> Iterator[Unaccounted]:
    profiles = _list_profiles(value) if normalize_name(name).endswith(PROFILE_SETTINGS) else []
    if profiles or not is_safe_setting(tool + name, value):
        yield replace(item, text=name, known=hash_content(value), is_setting=True, selects=profiles)


def _list_profiles(text: str) -> list[str]:
    """Return the words that can be profiles in a list of profiles or files."""
    return [word.removeprefix("application-") for word in re.findall(r"\w[\w-]*", text.lower())]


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
