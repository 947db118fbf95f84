"""Summarize a script in Python, JavaScript or TypeScript, and the files of the repository that it imports."""

import ast
import posixpath
import re
import warnings

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.migrations.syntax_trees import parse, source_of
from auditor.analysis.steps.context import Clues, JobContext
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.text_cache import cache_by_text
from auditor.readers.text.word_lists import WordLists

_MAX_FILES = 100
_MAX_SIZE = 65536
_LISTS = WordLists(__file__, "script_summaries.yaml")
_NEUTRAL, _TRANSFERS, _CLIENTS = _LISTS.words("neutral"), _LISTS.words("transfers"), _LISTS.words("clients")
_RUNS_CODE = re.compile(
    r"\?|Bun|Deno|Function|Reflect|Worker|\$|__\w*(?:builtins|dict|import)__|child_process|createRequire|eval|getattr"
    r"|exec(?:a|[lv]\w*|_command|Command|File\w*|Sync)?|getBuiltinModule|globals|importlib|(?:invoke_)?shell(?:js)?"
    r"|popen|(?:posix_)?spawn\w*|subprocess|system|__getattribute__|attrgetter|methodcaller"
)
"""Names and modules that start programs or code that is not read. `?` stands for a computed call, member or import."""
_WAITS = re.compile(r"(?i)sleep|wait|poll|^set(?:Timeout|Interval)$|^while$|health|smoke|verify|invoke|upload")
"""Words of a script that may wait, or that only sends files."""
_ASYNCHRONOUS = _LISTS.words("asynchronous_services")
_CREATE_CLIENT = frozenset({"client", "create_client", "resource"})
_ELEMENT = re.compile(r"process\.(?:argv|env)\[[^]]*\]|[\w.]+\[(?:[ij]|index)\]")
_OWN_REQUIRE = "const require = createRequire(import.meta.url)"
_ONLY_CONFIGURE = ("dotenv", "reflect-metadata")
_FOR_SERVERS = re.compile(r"ftp|paramiko|scp")
_UPLOADS = re.compile(r"(?i)deploy|(?:fast)?put\w*|stor(?:binary|lines)|upload\w*")


class Summary(Struct):
    """What one file contains."""

    imports: set[str] = set()
    """The imported modules. In the result of `read_script`, only the packages outside of the repository."""
    names: set[str] = set()
    """All identifiers and attributes, and `while` for such a loop."""
    calls: set[str] = set()
    """The last names of the called functions and callbacks."""
    functions: set[str] = set()
    texts: set[str] = set()
    services: set[str] = set()
    """The first arguments of `client` and `resource`, as in boto3."""
    renamed: set[str] = set()
    """The original names of imports that get other names."""


def note_waiting(path: str, command: Command, context: JobContext) -> None:
    """Note that a script only uploads files, or that it sends requests and cannot wait for their effect."""
    files = read_script(path, command, context, _NEUTRAL | _TRANSFERS | _CLIENTS)
    names = {name for file in files for name in file.names}
    libraries = {name for file in files for name in file.imports} - _NEUTRAL | (names & {"fetch", "WebSocket"})
    services = {name for file in files for name in file.services}
    transfers = _TRANSFERS | ({"boto3"} if services - {"cloudfront", "sts"} == {"s3"} else set())
    texts = {text for file in files for text in file.texts if " " not in text}
    if libraries and libraries <= transfers and any(map(_UPLOADS.fullmatch, names)):
        context.actions.clues.setdefault(command.at, Clues()).waits = "deployment"
        context.actions.clues[command.at].copies_to_server = all(map(_FOR_SERVERS.search, libraries))
    elif (
        libraries
        and libraries <= _CLIENTS | {"fetch"}
        and services <= _ASYNCHRONOUS
        and not any(map(_WAITS.search, names | texts))
    ):
        context.actions.clues.setdefault(command.at, Clues()).waits = ""


def read_script(
    path: str, command: Command, context: JobContext, libraries: frozenset[str] | None = None
) -> list[Summary]:
    """Return the summaries of a script and its local imports. Return [] if it can run code that was not read, or imports
    a package outside of `libraries`."""
    paths, files = [posixpath.normpath(path)], list[Summary]()
    is_python = path.endswith(".py")
    try:
        for current in paths:
            is_own = context.find_own_path(context.resolve_path(current)) == context.resolve_path(current)
            is_unchanged = command.files.keys().isdisjoint({current, f"./{current}"})
            text = context.read_text(current, {}) if is_own and is_unchanged else None
            if text is None or len(text) > _MAX_SIZE or len(paths) > _MAX_FILES:
                return []
            file, packages = (_read_python if is_python else _read_javascript)(text), set[str]()
            for module in sorted(file.imports):
                candidates = _list_candidates(module, current, path)
                found = [each for each in candidates if context.read_text(each, {}) is not None]
                paths += [each for each in found if each not in paths and not each.endswith(".json")]
                if not found:
                    parts = module.removeprefix("node:").split("." if is_python else "/")
                    is_local = module.startswith((".", "/", "@/", "~", "#", "$"))
                    packages.add("?" if is_local else "/".join(parts[: 1 + module.startswith("@")]))
            if any(map(_RUNS_CODE.fullmatch, file.names | file.calls | packages)) or not packages <= (
                libraries or packages
            ):
                return []
            files.append(replace(file, imports=packages))
    except Unreadable, ValueError, SyntaxError, RecursionError, MemoryError:
        return []
    return files


def read_program(path: str, command: Command, context: JobContext) -> list[str] | None:
    """Return the texts of a script and of the modules of the repository that it imports. Return None if one of them
    cannot be read."""
    paths, texts = [posixpath.normpath(path)], list[str]()
    try:
        for current in paths:
            text = context.read_text(current, command.files)
            if text is None or len(text) > _MAX_SIZE or len(paths) > _MAX_FILES:
                return None
            texts.append(text)
            for module in sorted((_read_python if path.endswith(".py") else _read_javascript)(text).imports):
                found = [each for each in _list_candidates(module, current, path) if context.read_text(each, {})]
                if not found and module.startswith("."):
                    return None
                paths += [each for each in found if each not in paths and not each.endswith(".json")]
    except Unreadable, ValueError, SyntaxError, RecursionError, MemoryError:
        return None
    return texts


def _list_candidates(module: str, importer: str, script: str) -> list[str]:
    """Return the files that an import can run."""
    folder = posixpath.dirname(importer) or "."
    if script.endswith(".py"):
        parts, level = module.lstrip(".").split(".")[:10], len(module) - len(module.lstrip("."))
        roots = [folder + "/.." * (level - 1)] if level else [posixpath.dirname(script) or ".", "."]
        stems = ["/".join([root, *parts[: end + 1]]) for root in roots for end in range(len(parts))]
        return [posixpath.normpath(stem + suffix) for stem in stems for suffix in (".py", "/__init__.py")]
    stems = [module[2:], f"src/{module[2:]}"] if module.startswith(("@/", "~/")) else []
    stems += [f"{folder}/{module}"] if module.startswith(".") else []
    suffixes = ("", ".js", ".ts", "/index.js", "/index.ts")
    return [posixpath.normpath(stem.removesuffix(".js") + suffix) for stem in stems for suffix in suffixes]


@cache_by_text
def _read_python(text: str) -> Summary:
    file = Summary()
    with warnings.catch_warnings(action="ignore"):
        tree = ast.parse(text)
    for node in ast.walk(tree):
        match node:
            case ast.Import(aliases):
                file.imports.update(alias.name for alias in aliases)
            case ast.ImportFrom(module, aliases, level):
                file.imports.update("." * level + f"{module or ''}.{alias.name}".lstrip(".") for alias in aliases)
                file.names.update(alias.name for alias in aliases)
                file.renamed.update(alias.name for alias in aliases if alias.asname)
            case ast.alias(name, str()) | ast.Assign(_, ast.Attribute(_, name)) if name in _CREATE_CLIENT:
                file.services.add("?")  # the function gets another name
            case ast.Name(name) | ast.Attribute(_, name):
                file.names.add(name)
            case ast.Call(ast.Name(name) | ast.Attribute(_, name), arguments):
                file.calls.add(name)
                if name in _CREATE_CLIENT:
                    file.services.add(str(getattr(arguments[0], "value", "?")) if arguments else "?")
            case ast.Call() | ast.While():
                file.names.add("while" if isinstance(node, ast.While) else "?")
            case ast.FunctionDef(name) | ast.AsyncFunctionDef(name):
                file.functions.add(name)
            case ast.Constant(str(value)):
                file.texts.add(value)
    return file


@cache_by_text
def _read_javascript(text: str) -> Summary:
    import tree_sitter_typescript

    if text.count("createRequire") == 2 and _OWN_REQUIRE in text:  # its import, and the usual `require`
        text = text.replace(_OWN_REQUIRE, "").replace("createRequire", "_")
    file, pending = Summary(), [parse(text, tree_sitter_typescript.language_typescript())]
    while pending:
        node = pending.pop()
        pending += node.named_children
        field = node.child_by_field_name
        if node.type == "pair_pattern" or field("alias"):
            file.renamed.add(source_of(node.named_children[0]))
        if "identifier" in node.type or node.type in {"do_statement", "while_statement"}:
            file.names.add(source_of(node) if "identifier" in node.type else "while")
        elif key := field("key" if node.type == "pair_pattern" else "index"):  # `client[name]` can be any method
            is_literal = key.type in {"number", "property_identifier", "string"} and "\\" not in source_of(key)
            is_assigned = node.next_sibling is not None and node.next_sibling.type == "="
            if not ((is_assigned and not is_literal) or _ELEMENT.fullmatch(source_of(node))):
                file.names.add(source_of(key).strip("\"'") if is_literal else "?")
        elif node.type == "string_fragment":
            file.texts.add(source_of(node))
        elif (source := field("source")) and not source_of(node).startswith("import type "):
            file.imports.add(module := source_of(source)[1:-1])
            if (
                node.type == "import_statement"
                and node.named_child_count == 1
                and not module.startswith(_ONLY_CONFIGURE)
            ):
                file.calls.add("import")  # an import without names runs the module for its effects
        elif node.type == "function_declaration" or ((value := field("value")) and value.type == "arrow_function"):
            file.functions.add(source_of(field("name")))
        elif node.type == "call_expression" and (callee := field("function")) and (given := field("arguments")):
            callee, arguments = callee.child_by_field_name("property") or callee, given.named_children
            name = "?" if callee.type == "subscript_expression" else "" if callee.named_children else source_of(callee)
            if name in {"import", "require"}:
                file.imports.update(source_of(each)[1:-1] if each.type == "string" else "?" for each in arguments)
            elif name:  # with arguments, `destroy` deletes rows and closes no connection
                file.calls.add("delete" if name == "destroy" and arguments else name)
            if name in {"catch", "finally", "then"}:
                file.calls.update(source_of(each) for each in arguments if each.type == "identifier")
    return file
