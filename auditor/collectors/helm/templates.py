"""Find templates whose result depends on the cluster.

Without a cluster, Helm returns nothing for `lookup` and knows only the API versions of Kubernetes. A template that uses
them can render differently in the cluster. It is reported unless it cannot contain a workload. Templates that it
includes also count.
"""

import re
from collections.abc import Iterator

from msgspec import Struct

from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "templates.yaml")

MAX_TEXT = 1024 * 1024

_TOKEN = re.compile(r'"(?:[^"\\\n]|\\.){0,128}"|`[^`]{0,128}`|[A-Za-z_][A-Za-z0-9_]*|\S')
_BLOCK_WORDS = frozenset({"if", "range", "with", "define", "block"})
_INCLUDE_WORDS = frozenset({"include", "template", "block"})
_KIND = re.compile(r"^[ \t-]*[\"']?kind[\"']?:([^\n#]*)", re.MULTILINE)
_TOP_LEVEL_INCLUDE = re.compile(r"^\{\{-? *(?:include|template|tpl)\b", re.MULTILINE)
_BUILT_IN_GROUPS = _LISTS.words("built_in_groups")
KINDS_WITHOUT_PODS = _LISTS.words("kinds_without_pods")


class Doubt(Struct, frozen=True):
    """Why a template may render differently in the cluster."""

    template: str
    """The path in the chart."""
    line: int
    reason: str
    """A clause without a period."""
    needs_api_versions: bool = False


class _Body(Struct):
    """What the code of a file outside of its definitions, or of one definition, does."""

    doubts: list[tuple[int, str, bool]] = []
    """Line and reason of each use of cluster information."""
    includes: set[str] = set()
    """The definitions that it includes."""
    includes_any: bool = False
    """Whether it includes a definition with a computed name."""
    renders_values: bool = False
    """Whether it renders text from the values (`tpl`)."""


def parse_actions(text: str) -> Iterator[tuple[int, list[str]]]:
    """Yield the offset and tokens of each `{{ }}` that is not a comment. Strings keep their quotes."""
    offset = 0
    while (start := text.find("{{", offset)) >= 0:
        position = start + (3 if text.startswith("{{-", start) else 2)
        while text[position : position + 1].isspace():
            position += 1
        if text.startswith("/*", position):
            end = text.find("*/", position)
            offset = len(text) if end < 0 else end + 2
            continue
        words: list[str] = []
        while position < len(text) and not text.startswith("}}", position):
            match = _TOKEN.match(text, position)
            if match is not None:
                words.append(match[0])
            position = match.end() if match is not None else position + 1
        yield start, [word for word in words if word != "-"]
        offset = position + 2


def find_doubts(templates: dict[str, str], api_versions: frozenset[str]) -> list[Doubt]:
    """Return one doubt for each template that may contain a workload, sorted by template and line.

    - `templates`: path -> text, including values files, which `tpl` may render.
    - `api_versions`: the configured API versions of the cluster.
    """
    definitions: dict[str, _Body] = {}
    bodies = {path: _parse_template(text[:MAX_TEXT], definitions, api_versions) for path, text in templates.items()}
    results = []
    for path, text in sorted(templates.items()):
        name = path.rpartition("/")[2]
        if not is_template(path) or name.startswith("_") or name == "NOTES.txt":
            continue
        if len(text) > MAX_TEXT:
            results.append(Doubt(path, 1, "the template is too large to evaluate"))
            continue
        template_doubts = _collect_doubts(bodies[path], definitions, bodies)
        if template_doubts and not has_no_workload(text):
            results.append(Doubt(path, *min(bodies[path].doubts, default=(1, *template_doubts[0][1:]))))
    return results


def is_template(path: str) -> bool:
    """Return whether Helm renders this file of a chart or subchart."""
    return "/templates/" in "/" + path.replace("!", "/")


def _parse_template(text: str, definitions: dict[str, _Body], api_versions: frozenset[str]) -> _Body:
    file_body = _Body()
    stack = [file_body]
    line, counted_until = 1, 0
    for offset, words in parse_actions(text):
        if not words:
            continue
        if words[0] == "end":
            del stack[max(1, len(stack) - 1) :]
            continue
        body = stack[-1]
        if words[0] in _BLOCK_WORDS:
            if words[0] in {"define", "block"} and len(words) > 1:
                body = definitions.setdefault(words[1].strip('"`'), _Body())
            stack.append(body)
        line += text.count("\n", counted_until, offset)
        counted_until = offset
        line_start = text.rfind("\n", 0, offset) + 1
        if "sha256sum" in words and "image" not in text[line_start:offset]:
            continue  # a checksum in an annotation changes no image
        _record_action(body, words, line, api_versions)
    return file_body


def _record_action(body: _Body, words: list[str], line: int, api_versions: frozenset[str]) -> None:
    for at, word in enumerate(words):
        after = words[at + 1] if at + 1 < len(words) else ""
        before = words[at - 1] if at else ""
        if word in _INCLUDE_WORDS and before != ".":
            if after[:1] in {'"', "`"}:
                body.includes.add(after.strip('"`'))
            else:
                body.includes_any = True
        elif word == "tpl":
            body.renders_values = True
            body.includes_any = body.includes_any or "Files" in words
        elif word == "lookup" and before not in {".", "$"}:
            body.doubts.append((line, "it uses `lookup`, which returns nothing without a cluster", False))
        elif word in {"IsInstall", "IsUpgrade"} and before == ".":
            reason = f"it uses `.{word}`, so an upgrade can differ from the first installation, which is rendered"
            body.doubts.append((line, reason, False))
        elif word == "APIVersions":
            has_literal = (
                words[at + 1 : at + 3] == [".", "Has"] and words[at + 3 : at + 4] and words[at + 3][:1] in {'"', "`"}
            )
            api_version = words[at + 3].strip('"`') if has_literal else ""
            group = api_version.partition("/")[0] if "/" in api_version else ""
            is_known = api_version in api_versions or (api_version and (not group or group in _BUILT_IN_GROUPS))
            if not is_known:
                description = f"`{api_version}`" if api_version else "a computed value"
                reason = (
                    f"it looks up {description} in `.Capabilities.APIVersions`, which is unknown without the cluster"
                )
                body.doubts.append((line, reason, True))


def _collect_doubts(
    start: _Body, definitions: dict[str, _Body], bodies: dict[str, _Body]
) -> list[tuple[int, str, bool]]:
    """Return the doubts of a template and of everything that it includes."""
    doubts: list[tuple[int, str, bool]] = []
    seen: set[int] = set()
    pending = [start]
    while pending:
        body = pending.pop()
        if id(body) in seen:
            continue
        seen.add(id(body))
        doubts.extend(body.doubts)
        pending.extend(
            [*definitions.values(), *bodies.values()]
            if body.includes_any
            else [definitions[name] for name in sorted(body.includes) if name in definitions]
        )
        if body.renders_values:
            pending.extend(other for path, other in bodies.items() if not is_template(path))
    return doubts


def has_no_workload(text: str) -> bool:
    """Return whether the template contains only kinds without containers. Their names must be literal text."""
    kinds = [kind.strip(" \t\r\"'") for kind in _KIND.findall(text)]
    return bool(kinds) and not _TOP_LEVEL_INCLUDE.search(text) and KINDS_WITHOUT_PODS.issuperset(kinds)
