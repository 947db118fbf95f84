"""Track the texts that the scripts of a job write to GITHUB_ENV, for the conditions of later steps and for its outputs."""

import re

from msgspec import Struct

from auditor.analysis.steps.commands.interpreting import HARMLESS
from auditor.analysis.tools.loading import is_evaluated
from auditor.collectors.github_actions.known_actions import is_known as is_known_action
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.certain_values import ENVIRONMENT, list_written
from auditor.collectors.github_actions.values.conditions import SUCCEEDED, parse_if
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.readers.github_expressions import (
    ANY_TEXT,
    Values,
    evaluate_condition,
    known,
)
from auditor.readers.shell.constants import ANY, UNSET, is_known
from auditor.readers.shell.state import Command, Options, State
from auditor.readers.text.located import Text
from auditor.readers.text.text_cache import cache_by_text

_ASSIGNMENT = re.compile(r"""\becho +["']?(\w+)=""")
_STARTS_CODE = re.compile(
    r"(?:\.|bundle|cargo|go|pipx|source|standard-version|uv|\S*release\S*) |(?:npm|pnpm|yarn) (?!(?:ci|install|view)?$)"
)
"""Known programs, with their first argument, that can start code of the repository."""
_APPEND = re.compile(r"""(?:>>|\btee -a) *["']?\$(?:GITHUB_ENV\b|\{GITHUB_ENV\})""")
_OTHER_WRITE = re.compile(r"(?im)github[._]env\b|(?:^|[;&|]|\bthen|\bdo)[ \t]*(?:\.|eval|exec|source) ")
_READS_VARIABLE = re.compile(r"\$\{?(?!GITHUB_)[A-Za-z_]|\benv\.")
_EXPORTING_ACTION = re.compile(r"devbox|doppler|env|infisical|mise|parameter|release|secret|ssm|vault|var")
_CODE_INPUT = re.compile(r"(?i)cmd|command|run$|script")


def runs_unread_code(state: State) -> bool:
    """Return whether a script starts code that is neither read nor known, which can set variables and outputs."""
    return bool(state.unread) or any(_is_unread(each) for each in state.commands if not each.is_expanded)


def _may_set_variables(step: Step, uses: str) -> bool:
    """Return whether an action can set any variable, because it is unknown, loads settings or runs given code."""
    name = uses.partition("@")[0].lower()
    return (
        not is_known_action(name) or bool(_EXPORTING_ACTION.search(name)) or any(map(_CODE_INPUT.search, step.inputs))
    )


def _is_unread(command: Command) -> bool:
    is_tool = (command.name in HARMLESS or is_evaluated(command.name)) and "/" not in command.words[0]
    return not is_tool or _STARTS_CODE.match(f"{command.name} {''.join(command.words[1:2])}") is not None


def _has_other_writes(script: str, state: State) -> bool:
    """Return whether a script can set variables in another way than by appending its own lines to GITHUB_ENV."""
    starts_code = runs_unread_code(state) or any(command.is_expanded for command in state.commands)
    return starts_code or _mentions_other_write(script)


@cache_by_text
def _mentions_other_write(script: str) -> bool:
    return _OTHER_WRITE.search(_APPEND.sub("", script)) is not None


class WrittenVariables(Struct):
    """The variables of one job in the runs without a failure."""

    options: dict[str, Options] = {}
    """Variable -> its values. UNSET stands for the value that it had at the start of the job."""
    has_other_writers: bool = False
    """Whether an unknown action or an unread program has run, which can set a variable that no script has set."""

    @property
    def _can_forget(self) -> bool:
        """Whether `forget` can change anything."""
        return not (self.has_other_writers and {(ANY,)}.issuperset(self.options.values()))

    def record_script(self, script: str, state: State, *, is_optional: bool) -> None:
        """Keep the variables that a script writes. `is_optional`: whether its step can be skipped or fail."""
        written = list_written(state, ENVIRONMENT)
        if self._can_forget and (_has_other_writes(script, state) or not all(map(str.isidentifier, written))):
            self.forget()
        self.record_skipped(script)
        is_undecided = written and (state.choices or (self.has_other_writers and _READS_VARIABLE.search(script)))
        for name, values in written.items():
            earlier = self.options.get(name, (UNSET,))
            possible = (*values, UNSET) if is_optional else values
            merged = (each for value in possible for each in (earlier if value == UNSET else (value,)))
            self.options[name] = (ANY,) if is_undecided else tuple(dict.fromkeys(merged))

    def record_action(self, step: Step, uses: str) -> None:
        """Note an action whose steps are not read."""
        if self._can_forget and _may_set_variables(step, uses):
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

        if not any(f"env.{name}" in condition.text for name in self.options) or (parsed := parse_if(condition)) is None:
            return None
        is_after_failure = parsed.uses_status or ".result" in condition.text
        return None if is_after_failure else evaluate_condition(parsed, read, SUCCEEDED)
