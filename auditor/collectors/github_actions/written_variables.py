"""Track the texts that the scripts of a job write to GITHUB_ENV, for the conditions of later steps and for its outputs."""

from __future__ import annotations

from msgspec import Struct

from auditor.collectors.github_actions.certain_values import ENVIRONMENT, list_written
from auditor.collectors.github_actions.conditions import SUCCEEDED
from auditor.collectors.github_actions.known_actions import is_known as is_known_action
from auditor.collectors.github_actions.lookup import Lookup
from auditor.collectors.github_actions.workflow import Step
from auditor.readers.github_expressions import (
    ANY_TEXT,
    ExpressionError,
    Values,
    evaluate_condition,
    known,
    parse_condition,
)
from auditor.readers.shell.constants import ANY, UNSET, is_known
from auditor.readers.shell.state import Options, State
from auditor.readers.text.located import Text
from auditor.readers.text.regex import compile_lazily

_ASSIGNMENT = compile_lazily(r"""\becho +["']?(\w+)=""")
_INTERPRETER = compile_lazily(r"bun|bundle|deno|go|node|npx|perl|php|poetry|pwsh|python[\d.]*|ruby|ts-node|tsx|uvx?")
_LOADS_VARIABLES = compile_lazily(r"doppler|env|infisical|parameter|secret|ssm|vault|var")


def runs_unread_code(state: State) -> bool:
    """Return whether a script starts code of the repository that was not read, which can set variables and outputs."""
    return bool(state.unread) or any(
        not each.is_expanded
        and (_INTERPRETER.fullmatch(each.name) or each.words[0].startswith((".", "$")) or "/" in each.words[0])
        for each in state.commands
    )


class WrittenVariables(Struct):
    """The variables of one job in the runs without a failure."""

    options: dict[str, Options] = {}
    """Variable -> its values. UNSET stands for the value that it had at the start of the job."""
    has_other_writers: bool = False
    """Whether an unknown action or an unread program has run, which can set a variable that no script has set."""

    def record_script(self, script: str, state: State, *, is_optional: bool) -> None:
        """Keep the variables that a script writes. `is_optional`: whether its step can be skipped or fail."""
        written = list_written(state, ENVIRONMENT)
        if runs_unread_code(state) or not all(map(str.isidentifier, written)):
            self.forget()
        self.record_skipped(script)
        for name, values in written.items():
            earlier = self.options.get(name, (UNSET,))
            possible = (*values, UNSET) if is_optional else values
            merged = (each for value in possible for each in (earlier if value == UNSET else (value,)))
            self.options[name] = (ANY,) if state.choices else tuple(dict.fromkeys(merged))

    def record_action(self, uses: str) -> None:
        """Note an action whose steps are not read. Those that load settings or secrets export variables of any name."""
        name = uses.partition("@")[0].lower()
        if not is_known_action(name) or name == "actions/github-script" or _LOADS_VARIABLES.search(name):
            self.forget()

    def record_skipped(self, script: str) -> None:
        """Note the variables that a script writes in other runs."""
        for line in script.splitlines() if "GITHUB_ENV" in script else ():
            for name in _ASSIGNMENT.findall(line) if "GITHUB_ENV" in line else ():
                self.options.setdefault(name, (UNSET,))

    def forget(self) -> None:
        """Note a step that can replace each variable."""
        self.options, self.has_other_writers = dict.fromkeys(self.options, (ANY,)), True

    def look_up(self, name: str, start: Lookup) -> Values:
        """Return the values of a written variable. `start`: the contexts at the start of the job."""
        options = self.options[name]
        if UNSET in options:
            is_declared = any(name in layer for layer in start.env)
            initial = None if self.has_other_writers else start(("env", name)).texts if is_declared else ("",)
            options = (*(each for each in options if each != UNSET), *(initial or (ANY,)))
        return known(*options) if all(is_known(each) and "$" not in each for each in options) else ANY_TEXT

    def decide(self, step: Step, condition: Text, start: Lookup, lookup: Lookup) -> Values | None:
        """Return the possible results of a condition. None if it reads no written variable, or applies after failures."""

        def read(path: tuple[str, ...]) -> Values:
            is_written = len(path) == 2 and path[0] == "env" and path[1] in self.options and path[1] not in step.env
            return self.look_up(path[1], start) if is_written else lookup(path)

        if not any(f"env.{name}" in condition.text for name in self.options):
            return None
        try:
            parsed = parse_condition(condition.text)
        except ExpressionError:
            return None
        is_after_failure = parsed.uses_status or ".result" in condition.text
        return None if is_after_failure else evaluate_condition(parsed, read, SUCCEEDED)
