"""Check the descriptions that `auditor.yaml` lists under `tools`. Each error has a file, a line and a next step."""

import posixpath
from collections.abc import Iterable, Iterator
from typing import get_args

import msgspec
from msgspec.structs import asdict, replace

from auditor.analysis.tools import templates
from auditor.analysis.tools.declared import skip_interpreter
from auditor.analysis.tools.loading import split_key
from auditor.analysis.tools.schema import INPUT_FIELDS, Description, Effect, Rows, Rule
from auditor.config.baseline import located_errors
from auditor.config.tools import ToolFile
from auditor.model.configuration import DeclaredTool
from auditor.readers.text.decode import Mismatch, decode_node, did_you_mean
from auditor.readers.text.yaml import Node
from auditor.words import clip

_HOOK_KEYS = tuple(name for name in Rule.__struct_fields__ if name.endswith("hook"))
BUILT_IN_KEYS = frozenset(
    {"action_examples", "key_ids", "key_platform", "lists", "plugins", "renamed", "traits", "wiping", *_HOOK_KEYS}
)
"""The keys that only built-in descriptions can have."""
EFFECTS = tuple(effect for effect in get_args(Effect) if effect not in {"group", "likely_deploy"})
"""The effects that users can declare."""
CONDITIONS = ("blocks", "builds", "forward", "pushes", "waits", "when")
_TARGETS = ("cluster", "credentials", "environment", "name", "namespace")
_TEMPLATES = (*_TARGETS, *INPUT_FIELDS, "images", "notes", "runs", "severities", "source")
_EFFECTS_OF_FIELD = {
    **dict.fromkeys(_TARGETS, ("deploy", "rollback", "migrate", "change", "observe")),
    **dict.fromkeys(("builds", "platform"), ("deploy",)),
    **dict.fromkeys(("finds", "severities"), ("scan",)),
    **dict.fromkeys(("blocks", "why"), ("scan", "check")),
    "name": ("deploy", "rollback", "migrate", "change", "observe", "upload", "upload_chart"),
    "images": ("deploy", "build", "scan", "copy"),
    "source": ("copy",),
    "forward": ("migrate",),
    "waits": ("deploy", "observe"),
    "pushes": ("build",),
    "check": ("check",),
}
_SWITCHES = {**dict.fromkeys(("true", "yes", "on"), "always"), **dict.fromkeys(("false", "no", "off"), "never")}
_ACTION_FIELDS = ("disabled_by", "env", "folder", "ignores_failures", "script", "script_after", "shell_options")


def check_tools(files: Iterable[ToolFile]) -> list[DeclaredTool]:
    """Return the descriptions in the files, without their examples. Raises ConfigurationError."""
    return [tool for tool, _, _ in decode_tools(files)]


def decode_tools(files: Iterable[ToolFile]) -> Iterator[tuple[DeclaredTool, Description, Node]]:
    """Yield each description as collectors receive it, with its examples, and as it is written. Raises
    ConfigurationError."""
    locations: dict[str, str] = {}
    for file in files:
        for node in file.descriptions:
            with located_errors(file.path, ""):
                description = _decode(node)
                for name, line in _list_names(description, node):
                    if name in locations:
                        message = f"{name} is already described in {locations[name]}"
                        raise Mismatch(message, node, "Combine both entries in one.", place=(line, 1))
                    locations[name] = f"{file.name}:{line}"
            lines = [(name, line) for key in ("commands", "actions") for name, line, _ in _list_entries(node, key)]
            text = msgspec.json.encode(replace(description, examples={})).decode()
            yield DeclaredTool(file=file.name, line=node.line, lines=tuple(lines), description=text), description, node


def _list_entries(node: Node, section: str) -> Iterator[tuple[str, int, Node]]:
    """Yield each subcommand or action with its line and its rows."""
    entries = node.get(section) or node
    for key, rows in node.pairs(section):
        for name in split_key(key):
            yield " ".join(name.split()) if section == "commands" else name.lower(), entries.keys[key][0], rows


def _list_names(description: Description, node: Node) -> Iterator[tuple[str, int]]:
    """Yield what must be described only once, with its line."""
    for program, entry in zip(description.programs, node.children("programs"), strict=True):
        yield f"the program `{program}`", entry.line
    for name, line, _ in _list_entries(node, "commands"):
        yield f"the subcommand `{name}` of `{description.programs[0]}`", line
    for name, line, _ in _list_entries(node, "actions"):
        yield f"the action `{name}`", line


def _decode(node: Node) -> Description:
    """Return a description in which `defaults` without `commands` apply to all arguments. Raises Mismatch."""
    _check_keys(node)
    description: Description = decode_node(Description, node, "the description")
    description = replace(
        description,
        programs=[_normalize_program(entry) for entry in node.children("programs")],
        defaults=_convert_switches(description.defaults),
        commands={key: _convert_rows(rows) for key, rows in description.commands.items()},
        actions={key: _convert_rows(rows) for key, rows in description.actions.items()},
    )
    _check_sections(description, node)
    options = list[str]()
    for section, row in _list_rows(node):
        rule = Rule(effect=row.text) if row.kind == "scalar" else _convert_switches(decode_node(Rule, row))  # type: ignore[arg-type]
        if section != "defaults":
            _check_effect(rule, row, description.defaults if section == "commands" else Rule(), section)
        for field, name in _list_placeholders(rule, row):
            _check_name(name, row.get(field) or row, None if section == "actions" else description.values)
            options += [name] if name.startswith("-") and field in _TEMPLATES else []
    return replace(
        description,
        commands=description.commands or ({"*": Rule()} if description.programs else {}),
        values=description.values | {option: option for option in options},
    )


def _list_rows(node: Node) -> Iterator[tuple[str, Node]]:
    """Yield each row with the key of its section."""
    if (defaults := node.get("defaults")) is not None and not defaults.is_null:
        yield "defaults", defaults
    for section in ("commands", "actions"):
        for _, rows in node.pairs(section):
            if rows.is_null or rows.items == []:
                raise Mismatch(f"an entry of `{section}` is empty", rows, _suggest_effect(""))
            yield from ((section, row) for row in rows.items or [rows])


def _check_keys(node: Node) -> None:
    """Raise Mismatch for the mistakes that need another hint than that of a wrong type."""
    if node.items is not None or node.get("tools") is not None:
        hint = "Start with `programs:` or `actions:`. In a file, separate several descriptions with a line `---`."
        raise Mismatch("a description must not be a list", node, hint)
    for key, _ in node.pairs():
        if key in Rule.__struct_fields__ and key not in BUILT_IN_KEYS:
            hint = f"Indent `{key}` below `defaults:`, or add it to a row of `commands` or `actions`."
            raise Mismatch(f"unknown key `{key}` in the description", node, hint, place=node.keys[key])
    for name, sources in node.pairs("values"):
        if sources.kind != "scalar" or not sources.text or any(word[0] not in "-$" for word in sources.text.split()):
            hint = f"Separate options and variables by spaces, as in `{name}: -e --env $ENVIRONMENT`."
            raise Mismatch(f"values.{name} must list options and variables", sources, hint)
    for row in (node, *(row for _, row in _list_rows(node))):
        effect = row if row.kind == "scalar" and row is not node else row.get("effect")
        if effect is not None and effect.text not in EFFECTS:
            raise Mismatch(f"unknown effect `{clip(effect.text)}`", effect, _suggest_effect(effect.text))
        for key, value in row.pairs():
            if key in BUILT_IN_KEYS:
                message = f"only built-in descriptions can have `{key}`"
                raise Mismatch(message, row, "Remove this key.", place=row.keys[key])
            if key in _TEMPLATES and value.kind != "scalar":
                hint = f'Write the template in quotes, as in `{key}: "{{{next(iter(value.entries or ["NAME"]))}}}"`.'
                raise Mismatch(f"`{key}` must be text", value, hint)


def _suggest_effect(text: str) -> str:
    return did_you_mean(text.lower(), EFFECTS) or f"Use one of these effects: {', '.join(EFFECTS)}."


def _normalize_program(entry: Node) -> str:
    """Return a program without its interpreter. A path starts with `./`, unless it is absolute."""
    words = entry.text.split()
    if not words or any(character in entry.text for character in "$*,"):
        hint = "Write each name or path as an entry of its own, without variables or wildcards: `[ship, ./bin/ship]`."
        raise Mismatch(f"programs: `{clip(entry.text)}` is not a program", entry, hint)
    program, *subcommand = skip_interpreter(words) or words
    if any(word.startswith("-") for word in (program, *subcommand)):
        hint = "Remove the option. To test for it, add a condition to a row, as in `when: with --force`."
        raise Mismatch(f"programs: `{clip(entry.text)}` contains an option", entry, hint)
    return " ".join([posixpath.join(".", posixpath.normpath(program)) if "/" in program else program, *subcommand])


def _convert_switches(rule: Rule) -> Rule:
    """Replace `true` and `false` in conditions by `always` and `never`."""
    values = {name: " ".join(getattr(rule, name).split()) for name in CONDITIONS}
    return replace(rule, **{name: _SWITCHES.get(value.lower(), value) for name, value in values.items()})


def _convert_rows(rows: Rows) -> Rows:
    if isinstance(rows, str):
        return rows
    return _convert_switches(rows) if isinstance(rows, Rule) else list(map(_convert_switches, rows))


def _check_sections(description: Description, node: Node) -> None:
    """Raise Mismatch for a description or a part of it that can never apply."""
    if not (description.programs or description.actions):
        hint = "Add `programs: [NAME]` for a command or script, or `actions` for an action or called workflow."
        raise Mismatch("the description has no `programs` and no `actions`", node, hint)
    for key in ("commands", "defaults", "keys", "values"):
        if not description.programs and (any(node.pairs(key)) or any(node.children(key))):
            hint = "Add `programs: [NAME]`. For an action, write all fields in its row, and name its inputs there."
            raise Mismatch(f"`{key}` applies only to `programs`", node, hint, place=node.keys[key])
    if description.programs and not (description.commands or description.defaults.is_described):
        hint = 'List its subcommands, as in `commands: {deploy: deploy}`. For all arguments, use the subcommand `"*"`.'
        message = f"the description of `{description.programs[0]}` has no effect"
        raise Mismatch(message, node, hint, place=node.keys["programs"])
    if description.programs and not description.commands:
        _check_effect(description.defaults, node.get("defaults") or node, Rule(), "commands")
    for name, line, rows in _list_entries(node, "commands"):
        if not name or any(word.startswith("-") or ("*" in word and word != "*") for word in name.split()):
            hint = "Write whole words or `*`. To test for an option, add a condition to the row: `when: with --force`."
            raise Mismatch(f"commands: `{name}` is not a subcommand", rows, hint, place=(line, 1))
    for name, line, rows in _list_entries(node, "actions"):
        if "@" in name or "/" not in name or " " in name:
            hint = "Write the value of `uses` without `@REF`, such as `OWNER/NAME` or `./.github/actions/NAME`."
            raise Mismatch(f"actions: `{clip(name)}` is not the name of an action", rows, hint, place=(line, 1))


def _check_effect(rule: Rule, row: Node, defaults: Rule, section: str) -> None:
    """Raise Mismatch for a row without an effect, and for a field that its effect does not use."""
    effect = rule.effect or defaults.effect
    if not (effect or rule.is_described or defaults.is_described):
        raise Mismatch("the row has no `effect`", row, _suggest_effect(""))
    if effect == "copy" and not ((rule.source or defaults.source) and (rule.images or defaults.images)):
        hint = 'Add templates for both images, as in `source: "{1}", images: "{2}"`.'
        raise Mismatch("the effect `copy` needs `source` and `images`", row, hint)
    for field, value in asdict(rule).items():
        if value and effect not in (effects := _EFFECTS_OF_FIELD.get(field, (effect,))):
            message = f"`{field}` does not apply to {f'the effect `{effect}`' if effect else 'a row without `effect`'}"
            hint = f"Remove it, or use one of these effects: {', '.join(effects)}."
            raise Mismatch(message, row, hint, place=row.keys[field])
        if value and field in _ACTION_FIELDS and section != "actions":
            raise Mismatch(f"`{field}` applies only to `actions`", row, "Remove this key.", place=row.keys[field])


def _list_placeholders(rule: Rule, row: Node) -> Iterator[tuple[str, str]]:
    """Yield the field and the name of each value that a row reads. Raises Mismatch for invalid syntax."""
    for field in _TEMPLATES:
        text, *parts = (template := getattr(rule, field)).split("{")
        placeholders = [part.partition("}")[0] for part in parts]
        is_closed = "}" not in text and all(part.count("}") == 1 for part in parts)
        if (
            "$" in text + "".join(part.partition("}")[2] for part in parts)
            or not is_closed
            or " " in "".join(placeholders)
        ):
            hint = "Write each placeholder without spaces: `{NAME}` for a value or input, `{$NAME}` for a variable."
            raise Mismatch(f"`{field}` is not a valid template", row.get(field) or row, hint)
        yield from ((field, name) for name in templates.list_names(template))
    for field in CONDITIONS:
        word, *tests = getattr(rule, field).split() or ["always"]
        if word not in ({"with", "unless"} if tests else {"always", "never", "unknown"}) or "{" in "".join(tests):
            hint = "Write `always`, `never`, `unknown`, `with NAME` or `unless NAME`, as in `with --wait`."
            suggestion = did_you_mean(word, ("with", "unless") if tests else ("always", "never", "unknown"))
            message = f"`{field}` is not a valid condition"
            raise Mismatch(
                message, row.get(field) or row, f"{'' if f'`{word}`' in suggestion else suggestion} {hint}".strip()
            )
        yield from ((field, test.partition("=")[0]) for test in tests)


def _check_name(name: str, node: Node, values: dict[str, str] | None) -> None:
    """Raise Mismatch for a name that can never have a value. `values`: None for an action."""
    number = name.removesuffix("..")
    is_argument = name.startswith("-") or (
        number.isascii() and number.isdecimal() and len(number) < 4 and int(number) > 0
    )
    if name.startswith("$") and name[1:].isidentifier():
        return
    if values is None and (is_argument or not name[:1].isalpha()):
        raise Mismatch(f"`{name}` is not an input", node, "Write the name of an input, or `$NAME` for a variable.")
    if values is not None and not (is_argument or name in {*values, "last"}):
        hint = f"Add it with its options and variables, as in `values: {{{name or 'NAME'}: --{name or 'NAME'}}}`."
        raise Mismatch(f"`{name}` is not in `values`", node, did_you_mean(name, values) or hint)
