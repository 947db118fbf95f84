"""Find the commands that `just RECIPE` runs, including those of its dependencies."""

import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence
from textwrap import dedent

from msgspec import Struct

from auditor.readers.shell.runners.task import (
    MAX_TASKS,
    Call,
    Task,
    excerpt,
    join,
    list_settings,
    split_options,
    values_of,
)
from auditor.readers.shell.state import MAX_VALUE, Script

NAMES = ("justfile", "Justfile", ".justfile", "JUSTFILE")
MAX_DEPTH = 10
_OPTIONS = frozenset({"-f", "--justfile", "-d", "--working-directory", "--color", "--dotenv-path", "-E", "--shell"})
_RUNS_NOTHING = frozenset({"-n", "--dry-run", "-l", "--list", "--fmt", "--evaluate", "--summary", "--version", "--set"})
_STRING = r"""(?s:'{3}.*?'{3}|"{3}.*?"{3}|`{3}.*?`{3})|'[^']*+'|"(?>[^"\\]|\\.)*+"?|`[^`]*+`"""
_ASSIGNMENT = re.compile(r"(?s)(?:(export|alias|set)\s+)?([\w-]+)\s*(?::=\s*(.*))?")
_HEADER = re.compile(rf"@?([\w-]++)((?>{_STRING}|[^:'\"`])*+):(?!=)(.*)")
_PARAMETER = re.compile(rf"([*+]?)(\$?)([\w-]++)(?:\s*=\s*({_STRING}|\(.*\)|[\w-]+))?")
_DEPENDENCY = re.compile(rf"\(((?>{_STRING}|[^()])*+)\)|([\w:-]+)")
_TERM = re.compile(rf"{_STRING}|[\w-]++(?:\([^()]*+\))?|\S")
_INTERPOLATION = re.compile(r"\{\{\{\{|(?<!\$)\{\{(.{0,400}?)\}\}")
_FILE = re.compile(r"""(import|mod)\??\s+(?:([\w-]+)\s*)?(?:['"](.*)['"])?""")
_PART = re.compile(rf"{_STRING}|#.*|\\\n|(?s:.)")
_ENVIRONMENT = re.compile(r"""\benv\(['"](\w+)['"], *['"](.*?)['"]\)""")
_INTERPRETER = re.compile(r"""\bscript\((.*?)\)""")
_OTHER_SYSTEM = re.compile(r"[\[, ](?:windows|macos)[\],]")
_FOLDER = re.compile(r"""working-directory\W+?['"](.*?)['"]""")


class _Recipe(Struct):
    file: Script
    parameters: list[tuple[str, str, str, str]]
    """For each: `*` or `+` if it takes all arguments, `$` if it is exported, its name and its default."""
    dependencies: str
    attributes: str
    first_line: int
    lines: list[str] = []


class _Justfile(Struct):
    folder: str
    recipes: dict[str, _Recipe] = {}
    variables: dict[str, str] = {}
    """Name -> its expression."""
    exported: set[str] = set()
    aliases: dict[str, str] = {}
    settings: dict[str, str] = {}
    modules: dict[str, str] = {}
    """Name -> its path, "" for the default."""
    default: str = ""


def read_tasks(call: Call) -> list[Task] | None:
    """Return the commands that `just` runs with these arguments, None if they are unknown."""
    options, words = split_options(call.arguments, _OPTIONS)
    if not _RUNS_NOTHING.isdisjoint(options):
        return None
    overrides = {}
    while words and "=" in words[0]:
        name, _, overrides[name] = words.pop(0).partition("=")
    folder = call.folder
    if words and "/" in words[0]:  # `just FOLDER/RECIPE`
        path, _, name = words[0].rpartition("/")
        folder, words = join(folder, path), [name, *words[1:]] if name else words[1:]
    if path := "".join(values_of(options, "-f", "--justfile")[-1:]):
        justfile = _read_file(call, [join(folder, path)])
    else:
        found = next(call.find_upward(folder, NAMES), None)
        justfile = _read_file(call, [join(found[0], name) for name in NAMES]) if found is not None else None
    if justfile is None:
        return None
    for path in values_of(options, "-d", "--working-directory"):
        justfile.folder = join(call.folder, path)
    run = _Run(call, overrides)
    return run.tasks if run.add_call(justfile, words) else None


def _read_file(call: Call, paths: Sequence[str], into: _Justfile | None = None, depth: int = 0) -> _Justfile | None:
    """Parse the first of these files that exists. `into`: the file that imports it."""
    path, file = next(((path, file) for path in paths if (file := call.read("", [path])) is not None), ("", None))
    if file is None or depth > 2:
        return None
    justfile = into or _Justfile(posixpath.dirname(path))
    recipe, attributes = None, ""
    for number, line in _list_lines(file.text.replace("\r\n", "\n")):
        if not line[:1].strip():
            if recipe is not None:
                recipe.lines.append(line)
            continue
        recipe = None
        if line.startswith(("#", "[")) or len(line) > MAX_VALUE:
            attributes += line if line.startswith("[") else ""
            continue
        if (other := _FILE.fullmatch(line.strip())) is not None:
            if other[1] == "mod":
                justfile.modules[other[2] or ""] = other[3] or ""
            elif len(justfile.recipes) < MAX_TASKS:
                _read_file(call, [join(posixpath.dirname(path), other[3] or "")], justfile, depth + 1)
        elif (assignment := _ASSIGNMENT.fullmatch(line.strip())) is not None:
            kind, name, value = assignment.groups("")
            table = {"alias": justfile.aliases, "set": justfile.settings}.get(kind, justfile.variables)
            table[name] = table.get(name, value) if into else value
            justfile.exported |= {name} if kind == "export" else set()
        elif (header := _HEADER.fullmatch(line)) is not None and not _is_for_other_system(attributes):
            recipe = _Recipe(file, _PARAMETER.findall(header[2]), header[3], attributes, number + 1)
            justfile.recipes[header[1]] = justfile.recipes.get(header[1], recipe) if into else recipe
            if "[default" in attributes or not (justfile.default or into):
                justfile.default = header[1]
        attributes = ""
    return justfile


def _list_lines(text: str) -> Iterator[tuple[int, str]]:
    """Yield the lines with the numbers of their ends. Outside of recipes, join continued lines and remove comments."""
    position, number = 0, 0
    while position < len(text):
        start, parts, depth = position, list[str](), 0
        if text[start] in " \t\n#":
            position = text.find("\n", start) + 1 or len(text) + 1
            parts.append(text[start : position - 1])
        else:
            for match in _PART.finditer(text, start):
                part, position = match[0], match.end()
                depth += (part in {"(", "[", "{"}) - (part in {")", "]", "}"})
                if part == "\n" and depth <= 0:
                    break
                parts.append(" " if part in {"\n", "\\\n"} or part[0] == "#" else part)
        number += text.count("\n", start, position - 1)
        yield number, "".join(parts)
        number += 1


def _is_for_other_system(attributes: str) -> bool:
    return bool(_OTHER_SYSTEM.search(attributes)) and not ("linux" in attributes or "unix" in attributes)


class _Run(Struct):
    """One run of `just`."""

    call: Call
    overrides: Mapping[str, str]
    tasks: list[Task] = []
    _started: set[tuple[int, tuple[str, ...]]] = set()
    _terms: int = 0

    def add_call(self, justfile: _Justfile, words: list[str], depth: int = 0) -> bool:
        """Add the recipes that these words name. Return whether all are known."""
        words = words or [justfile.default]
        while words and depth <= MAX_DEPTH:
            module, _, inner = words[0].partition("::")
            if module in justfile.modules:
                own = justfile.modules[module] or module
                paths = [own if "." in posixpath.basename(own) or own.endswith(NAMES) else f"{own}.just"]
                paths += [f"{own}/{name}" for name in ("mod.just", *NAMES)]
                other = _read_file(self.call, [join(justfile.folder, path) for path in paths])
                return other is not None and self.add_call(other, [*inner.split(), *words[1:]], depth + 1)
            recipe = justfile.recipes.get(justfile.aliases.get(words[0], words[0]))
            if recipe is None:
                return False
            takes_all = any(parameter[0] for parameter in recipe.parameters)
            end = len(words) if takes_all else len(recipe.parameters) + 1
            if not self._add_recipe(justfile, recipe, words[1:end], depth):
                return False
            words = words[end:]
        return not words

    def _add_recipe(self, justfile: _Justfile, recipe: _Recipe, arguments: list[str], depth: int) -> bool:
        key = (id(recipe), tuple(arguments))
        if key in self._started:
            return True
        self._started.add(key)
        values = dict(self.overrides)
        for index, (variadic, _, name, default) in enumerate(recipe.parameters):
            given = arguments[index:] if variadic else arguments[index : index + 1]
            values[name] = " ".join(given) if given else self._evaluate(default, justfile, values)
        before, _, after = recipe.dependencies.partition("&&")
        if len(self._started) > MAX_TASKS or not self._add_dependencies(justfile, before, values, depth):
            return False
        defaults = [values[name] for _, _, name, default in recipe.parameters[len(arguments) :] if default]
        self._add_body(justfile, recipe, values, arguments + defaults)
        return self._add_dependencies(justfile, after, values, depth)

    def _add_dependencies(self, justfile: _Justfile, text: str, values: Mapping[str, str], depth: int) -> bool:
        for with_arguments, plain in _DEPENDENCY.findall(text):
            name, *terms = _TERM.findall(with_arguments) or [plain]
            arguments = [self._evaluate(term, justfile, values) for term in terms]
            if not self.add_call(justfile, [name, *arguments], depth + 1):
                return False
        return True

    def _add_body(self, justfile: _Justfile, recipe: _Recipe, values: Mapping[str, str], arguments: list[str]) -> None:
        folder = join(justfile.folder, justfile.settings.get("working-directory", "").strip("'\""))
        folder = join(folder, "".join(_FOLDER.findall(recipe.attributes)))
        folder = self.call.folder if "no-cd" in recipe.attributes else folder
        exported = [*sorted(justfile.exported), *(name for _, mark, name, _ in recipe.parameters if mark)]
        if justfile.settings.get("export") in {"", "true"}:
            exported = [*justfile.variables, *values]
        variables = self._list_settings(justfile) | {name: self._evaluate(name, justfile, values) for name in exported}
        variables |= dict(_ENVIRONMENT.findall(recipe.attributes))
        body = _INTERPOLATION.sub(
            lambda match: "{{" if match[1] is None else self._evaluate(match[1], justfile, values),
            dedent("\n".join(recipe.lines)),
        )
        first = body.partition("\n")[0]
        is_script = first.startswith("#!") or "[script" in recipe.attributes
        shell = first if is_script else justfile.settings.get("shell", "")
        interpreter = "".join(_INTERPRETER.findall(recipe.attributes)) or justfile.settings.get("script-interpreter")
        if "[script" in recipe.attributes and interpreter and "sh" not in interpreter:
            first = "#!" + "".join(_TERM.findall(interpreter.strip("[ "))[:1]).strip("'\"")
        if is_script and first.startswith("#!") and "sh" not in first:  # a program in another language
            body = f"{first.replace('/', ' ').replace('!', ' ').split()[-1]} recipe"
        errexit, pipefail = " -e" in shell or '"-e' in shell or "[script" in recipe.attributes, "pipefail" in shell
        for number, text in [(0, body)] if is_script else _split_lines(body):
            command = text.lstrip("@-")
            script = excerpt(recipe.file, command, recipe.first_line + number)
            ignores = "-" in text[: len(text) - len(command)]
            self.tasks.append(Task(script, folder, variables, arguments, errexit, pipefail, ignores_failure=ignores))

    def _list_settings(self, justfile: _Justfile) -> dict[str, str]:
        """Return the variables of `.env` that the job does not set."""
        settings = {key: value.strip("'\"") for key, value in justfile.settings.items() if key.startswith("dotenv-")}
        if not set(settings.values()) - {"false"}:
            return {}
        file = self.call.read(
            justfile.folder, [settings.get("dotenv-path") or settings.get("dotenv-filename") or ".env"]
        )
        return {name: value for name, value in list_settings(file).items() if self.call.find_variable(name) is None}

    def _evaluate(self, expression: str, justfile: _Justfile, values: Mapping[str, str], depth: int = 0) -> str:
        """Return the value of an expression, with references for its unknown parts."""
        terms = _TERM.findall(expression)
        self._terms += len(terms)
        if not {"if", "|", "&"}.isdisjoint(terms) or depth > MAX_DEPTH or self._terms > MAX_TASKS * 100:
            return "${expression}"
        parts = []
        for term in terms:
            name, _, argument = term.removesuffix(")").partition("(")
            if term[0] in "'\"`":
                text = dedent(term[3:-3]).strip() if term.startswith(term[0] * 3) else term[1:-1]
                parts.append(f"$({text})" if term[0] == "`" else text)
            elif term in values:
                parts.append(values[term])
            elif term in justfile.variables:
                parts.append(self._evaluate(justfile.variables[term], justfile, self.overrides, depth + 1))
            elif name in {"env", "env_var", "env_var_or_default"}:
                variable, comma, default = argument.partition(",")
                default = f":-{self._evaluate(default, justfile, values, depth + 1)}" if comma else ""
                parts.append("${" + variable.strip("'\" ") + default + "}")
            elif term == "just_executable()":
                parts.append("just")
            elif name == "quote":
                parts.append(f'"{self._evaluate(argument, justfile, values, depth + 1)}"')
            elif term == "/" or name[:1].isalpha():
                parts.append(term if term == "/" else f"${{{name.replace('-', '_')}}}")
        return "".join(parts)[:MAX_VALUE]


def _split_lines(body: str) -> list[tuple[int, str]]:
    """Return the commands of a recipe with the numbers of their first lines."""
    commands: list[tuple[int, str]] = []
    for number, line in enumerate(body.split("\n")):
        if commands and commands[-1][1].endswith("\\"):
            commands[-1] = (commands[-1][0], f"{commands[-1][1]}\n{line}")
        elif line.strip():
            commands.append((number, line.strip()))
    return commands
