"""Find the commands that `make TARGET` runs, including those of its prerequisites."""

import re
from collections.abc import Callable, Mapping, Sequence

from msgspec import Struct
from msgspec.structs import replace

from auditor.readers.shell.runners.make_functions import match_pattern
from auditor.readers.shell.runners.make_parsing import Line, Makefile, Rule, is_file_name
from auditor.readers.shell.runners.make_recipes import RecipeCommand, concatenate, list_commands
from auditor.readers.shell.runners.make_variables import (
    ASSIGNMENT,
    UNKNOWN,
    TooComplexError,
    Value,
    Variables,
    literal,
    make_relative,
)
from auditor.readers.shell.runners.task import MAX_TASKS, Call, Task, excerpt, join, quote, split_all_options, values_of
from auditor.readers.shell.state import Script
from auditor.readers.text.recent_results import Readers

NAMES = ("GNUmakefile", "makefile", "Makefile")
MAX_DEPTH = 20
MAX_PARSING_WORK = 4_000_000
MAX_RUN_WORK = 500_000
_OVERRIDES = "MAKEOVERRIDES"
"""The environment variable that passes the names of the command line's variables to an inner `make`."""
_VALUED = frozenset({"-C", "-f", "-o", "-W", "-I", "--directory", "--file", "--makefile", "-l", "-O"})
_ATTACHED_VALUE = re.compile(r"(-[Cf])(.+)")
_ERREXIT = re.compile(r" -[a-z]{0,9}e|errexit")


def read_tasks(call: Call) -> list[Task] | None:
    """Return the commands that `make` runs with these arguments, None if they are unknown."""
    parts = (match.groups() if (match := _ATTACHED_VALUE.fullmatch(word)) else (word,) for word in call.arguments)
    options, words, more = split_all_options([word for part in parts for word in part], _VALUED)
    if not options.keys().isdisjoint(
        {"-n", "--dry-run", "--just-print", "-q", "-e", "--environment-overrides", "--eval"}
    ):
        return None
    folder = join(call.folder, "/".join(values_of(options, "-C", "--directory")))
    paths = values_of(options, "-f", "--file", "--makefile")
    inherited = "".join((call.find_variable(_OVERRIDES) or ())[:1]).split()
    given = {name: values[0] for name in inherited if (values := call.find_variable(name))}
    given |= {assign[2]: assign[4] for assign in map(ASSIGNMENT.fullmatch, words + more) if assign is not None}
    goals = [word for word in words + more if word and not ASSIGNMENT.fullmatch(word) and not word.isdigit()]
    own = replace(
        call, find_variable=lambda name: (" ".join(goals),) if name == "MAKECMDGOALS" else call.find_variable(name)
    )
    try:
        makefile = _read_makefile(own, folder, paths, given)
        if makefile is None:
            return None
        return _Run(makefile, folder, paths, given).list_tasks(goals or _find_default_goal(makefile))
    except TooComplexError:
        return None


def _find_default_goal(makefile: Makefile) -> list[str]:
    if ".DEFAULT_GOAL" in makefile.variables.values:
        return makefile.variables.list_words("$(.DEFAULT_GOAL)")
    return [name for name in makefile.rules if name[:1] != "." and "%" not in name][:1]


def _read_makefile(call: Call, folder: str, paths: list[str], given: Mapping[str, str]) -> Makefile | None:
    """Return the rules and a copy of the variables, None if a file is missing or too complex."""
    paths = paths or next(([name] for name in NAMES if call.read(folder, [name]) is not None), [])
    files = {path: file for path in paths if (file := call.read(folder, [path])) is not None}
    if not files or len(files) < len(paths):
        return None

    def parse(readers: Readers) -> tuple[Makefile | None, int]:
        values = {"MAKE": literal("make")} | {name: literal(text, is_fixed=True) for name, text in given.items()}
        variables = Variables(readers["variable"], values, MAX_PARSING_WORK)
        makefile = Makefile(variables, _include_from(call, folder, readers))
        try:
            for path, file in files.items():
                makefile.add_file(path, file)
        except TooComplexError:
            return None, 0
        return makefile, 4 * makefile.variables.work

    sources: Readers = {
        "script": call.read_file,
        "file": call.repository.read_file,
        "variable": call.find_variable,
    }
    parsed = call.repository.memo.evaluate((*files.items(), folder, *given.items()), sources, parse)
    if parsed is None:
        return None
    variables = Variables(call.find_variable, dict(parsed.variables.values), MAX_RUN_WORK)
    return replace(
        parsed, variables=variables, read_file=_include_from(call, folder, sources), exports=dict(parsed.exports)
    )


def _include_from(call: Call, folder: str, readers: Readers) -> Callable[[str], Script | None]:
    """Return a function that reads an included file, which can have any name."""
    own = replace(call, read_file=lambda path: readers["script"](path) or readers["file"](path))
    return lambda path: own.read(folder, [path])


class _Run(Struct):
    """One run of `make`."""

    makefile: Makefile
    folder: str
    paths: list[str]
    """The values of `-f`."""
    given: dict[str, str]
    """The variables of the command line."""
    _tasks: list[Task] = []
    _started: dict[str, bool] = {}
    """Target -> whether it is only possible that it has run."""
    _outputs: list[str] = []
    """The values that `$(eval …)` has set from the output of a command."""

    def list_tasks(self, goals: Sequence[str]) -> list[Task] | None:
        """Return the commands for these targets, None if they are unknown."""
        known = next(filter(None, (self._find_rule(name, is_goal=True) for name in goals)), None)
        if known is None:
            return None
        for name in goals:
            self._add_target(name, known.line, 0)
        return self._tasks if self._tasks or (known.recipe and self.makefile.is_complete) else None

    def _evaluate(self, code: str, origin: Line) -> None:
        """Set the variables of `$(eval …)` for all later lines. It cannot add rules."""
        variables, outer = self.makefile.variables, self.makefile.variables.evaluate
        Makefile(variables, self.makefile.read_file, exports=self.makefile.exports).evaluate(code, origin)
        variables.evaluate = outer
        if (assignment := ASSIGNMENT.fullmatch(code.strip())) is not None and "$(" in code:
            self._outputs.append(assignment[4])

    def _find_rule(self, name: str, *, is_goal: bool) -> Rule | None:
        """Return the rule for a target. If it has no recipe, add that of the most specific pattern."""
        rules, variables = self.makefile.rules, self.makefile.variables
        own = rules.get(name)
        if own is not None and (own.recipe or (".PHONY" in rules and name in rules[".PHONY"].prerequisites)):
            return own
        variables.spend(len(rules))
        has_default = (
            own is None and self.makefile.is_complete and "$" not in name and (is_goal or not is_file_name(name))
        )
        stems = {key: match_pattern(key, name) for key in rules if "%" in key and (key != "%" or has_default)}
        found = [(stem, rules[key]) for key, stem in stems.items() if stem]
        if not found:
            return own or (rules.get(".DEFAULT") if has_default else None)
        stem, rule = min(found, key=lambda each: (not each[1].recipe, len(each[0])))
        needs = [each.replace("%", stem, 1) for each in rule.prerequisites] + (own.prerequisites if own else [])
        origins = {key.replace("%", stem, 1): lines for key, lines in rule.origins.items()} | (
            own.origins if own else {}
        )
        return Rule(rule.line, needs, rule.recipe, stem, origins)

    def _add_target(self, name: str, origin: Line, depth: int, *, is_optional: bool = False) -> None:
        """Add the commands of a target. `origin`: the rule that needs it."""
        makefile, variables = self.makefile, self.makefile.variables
        if name in self._started and (is_optional or not self._started[name]):
            return
        self._started[name] = is_optional
        if depth > MAX_DEPTH or len(self._tasks) > MAX_TASKS * 10:
            raise TooComplexError
        rule = self._find_rule(name, is_goal=not depth)
        if rule is None:
            if not depth or (not is_file_name(name) and ("$" in name or not makefile.is_complete)):
                command = quote(["make", *(word for path in self.paths for word in ("-f", path)), name])
                self._tasks.append(Task(excerpt(origin.file, command, origin.number), self.folder))  # it stays unknown
            return
        own: dict[str, Value] = {}
        variables.spend(len(makefile.assignments))
        patterns = [key for key in makefile.assignments if "%" in key and match_pattern(key, name)]
        for text in (text for key in (*patterns, name) for text in makefile.assignments.get(key, ())):
            with variables.using(own):
                makefile.assign(text, own)
        with variables.using(own):
            for need in dict.fromkeys(rule.prerequisites):
                self._add_target(need, rule.line, depth + 1, is_optional=is_optional or rule.is_optional(need))
            needs = " ".join(dict.fromkeys(rule.prerequisites))
            automatic = {"@": name, "*": rule.stem, "<": "".join(rule.prerequisites[:1]), "^": needs}
            with variables.using({key: literal(text) for key, text in automatic.items()}):
                self._add_recipe(rule.recipe, is_optional=is_optional)

    def _add_recipe(self, recipe: list[Line], *, is_optional: bool) -> None:
        """Add one task for each line, because each line has a shell of its own."""
        variables = self.makefile.variables
        variables.evaluate = lambda code: self._evaluate(code, recipe[0])
        variables.inserted = set()
        commands = list_commands(recipe, variables)
        written = "\n".join(line.text for line in recipe)
        names = [name for name in variables.inserted if f"$${{{name}}}" not in written]
        variables.evaluate = str
        if commands and ".ONESHELL" in self.makefile.rules:
            commands = [RecipeCommand(concatenate([script for script, _ in commands]), commands[0].ignores_failure)]
        used = "\n".join(script.text for script, _ in commands)
        unused = [f": {text}" for text in dict.fromkeys(self._outputs) if text not in used]
        commands[:0] = (RecipeCommand(excerpt(recipe[0].file, text, recipe[0].number), True) for text in unused)
        self._outputs.clear()
        if not commands:
            return
        shell = " ".join(variables.expand_all(" $(SHELL) $(.SHELLFLAGS)"))
        task = Task(
            commands[0].script,
            self.folder,
            self._list_environment(),
            errexit=bool(_ERREXIT.search(shell)),
            pipefail="pipefail" in shell,
            is_optional=is_optional,
        )
        for script, ignores in commands:
            inserted = frozenset(name for name in names if f"${{{name}}}" in script.text)
            self._tasks.append(replace(task, script=script, ignores_failure=ignores, inserted=inserted))

    def _list_environment(self) -> dict[str, str]:
        """Return the exported variables, and those that replace variables of the job."""
        variables, exports = self.makefile.variables, self.makefile.exports
        exports_all = "" in exports or ".EXPORT_ALL_VARIABLES" in self.makefile.rules
        environment = self.given | {_OVERRIDES: " ".join(self.given)} if self.given else {}
        variables.spend(len(variables.values))
        for name, value in {**variables.values, **variables.local}.items():
            is_given = name in self.given and value == literal(self.given[name], is_fixed=True)
            if is_given or not name.isidentifier() or name.startswith("MAKE") or name == "SHELL":
                continue
            if exports_all or name in exports or variables.find_variable(name) is not None:
                texts = variables.expand_all(f"$({name})")
                environment[name] = make_relative(variables.resolve(texts[0])) if len(texts) == 1 else UNKNOWN
        return environment
