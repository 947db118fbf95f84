"""Evaluate a `run` step of a GitHub Actions job. The script is parsed, and never executed.

`ScriptReader.read` takes a step such as `run: helm upgrade shop ./chart -n ${{ inputs.namespace }}`, and adds its effects
to `context.actions`. In this example, the effect is a *touch*, which is an action on an external system.

1. Find the shell and its options. Translate a script in another language to shell commands, if this is possible.
2. Replace the expressions with their values, which the `Lookup` provides.
3. Evaluate the commands.
4. Use the name of the step to classify the commands whose effects are unknown.
5. Keep the outputs and variables of the script for later steps.
"""

import re
from typing import NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.steps.commands.checks.checks import record_script_checks
from auditor.analysis.steps.commands.interpreting import HARMLESS
from auditor.analysis.steps.commands.migrations.indirect_migrations import record_titled_migration
from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.images.images import has_plugin_build
from auditor.analysis.steps.scripts.scripts import read_outputs, run_script
from auditor.collectors.github_actions.budget import EFFECTS
from auditor.collectors.github_actions.credentials.step_credentials import StepCredentials
from auditor.collectors.github_actions.inputs.value_inputs import ValueInputs
from auditor.collectors.github_actions.known_actions.image_tags import (
    TAGS_VARIABLE,
    expand_tag_loops,
    expand_tag_options,
)
from auditor.collectors.github_actions.known_actions.running import note_unreadable_script
from auditor.collectors.github_actions.parsing.workflow import (
    Script,
    Step,
)
from auditor.collectors.github_actions.steps.step_outputs import set_outputs, set_unknown_outputs
from auditor.collectors.github_actions.steps.weakening import mark_tested_outputs
from auditor.collectors.github_actions.values.certain_values import ENVIRONMENT, OUTPUTS
from auditor.collectors.github_actions.values.conditions import (
    can_be_skipped,
    may_run,
)
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.collectors.github_actions.values.read_outputs import find_tested_commands
from auditor.collectors.github_actions.values.step_values import StepValues
from auditor.model.facts.actions import Trace
from auditor.readers.github_expressions import known
from auditor.readers.shell.simple import SHELLS
from auditor.readers.shell.state import State
from auditor.readers.text.located import Text
from auditor.words import clip

_INPUT_WORD = re.compile(r"(?<=\w )\$\{\{ ?(?:github\.event\.)?inputs\.([\w-]+) ?\}\}(?!\S)")
"""An expression for an input that is a whole argument of a command. Its group is the name of the input."""


class _ShellOptions(NamedTuple):
    """Which failures end a script."""

    errexit: bool
    """Whether a failed command ends it (`set -e`)."""
    pipefail: bool
    """Whether a pipe fails if any of its commands fails."""


_DEFAULT_OPTIONS = {
    "": _ShellOptions(errexit=True, pipefail=False),
    "bash": _ShellOptions(errexit=True, pipefail=True),
    "sh": _ShellOptions(errexit=True, pipefail=False),
}
"""Value of `shell` -> the options with which GitHub starts it."""
_TRANSLATED_OPTIONS = _ShellOptions(errexit=False, pipefail=True)


class ScriptReader(Struct, frozen=True, kw_only=True):
    """Evaluates a script with the state that the earlier steps of its job have left."""

    context: JobContext
    values: StepValues
    """The variables and outputs that the steps have written."""
    value_inputs: ValueInputs
    """Traces who can choose the values that reach commands."""
    credentials: StepCredentials
    is_on_windows: bool
    is_in_optional_action: bool
    """Whether the step belongs to a composite action that can be skipped."""

    def read(self, step: Step, script: Script, lookup: Lookup) -> None:
        """Record the effects, outputs and variables of a script."""
        context, actions = self.context, self.context.actions
        shell = self._find_shell(step, lookup)
        if (folder := lookup.folder_of(step)) is not None:
            actions.current["folder"] = lookup.fill(folder.text)
        is_shell_script = not shell or any(word.rpartition("/")[2] in SHELLS for word in shell.split())
        may_be_skipped = self.is_in_optional_action or can_be_skipped(step, lookup)
        may_be_incomplete = may_be_skipped or step.is_canceled or step.continue_on_error is not None
        self.value_inputs.run_script(step, script, lookup, is_shell=is_shell_script, is_optional=may_be_incomplete)

        if is_shell_script:
            options = _find_options(shell)
        else:
            from auditor.collectors.github_actions.steps.other_languages import translate_or_record

            translated = translate_or_record(script, shell, lookup, context)
            if translated is None:
                set_unknown_outputs(step, lookup, context)
                return
            script, options = translated, _TRANSLATED_OPTIONS

        # Each step starts with empty files GITHUB_OUTPUT and GITHUB_ENV.
        actions.files = {name: text for name, text in actions.files.items() if name not in {OUTPUTS, ENVIRONMENT}}
        text = self._expand(step, script, lookup)
        first_check, first_touch = len(actions.checks), len(actions.touches)
        self.values.allow_defaults(script.text, lookup)
        first_unknown, first_declared = len(actions.unknown_effects), len(actions.declared_effects)
        state = self._evaluate(text, script, options, lookup, is_shell_script=is_shell_script)

        self.values.insert_files(state)
        self.credentials.add_script(state.commands, context, is_optional=may_be_incomplete)
        tested_commands = find_tested_commands(script.text, state.commands)
        mark_tested_outputs(actions, first_touch, lambda touch: touch.at in tested_commands)
        self._classify_by_name(step, state, first_unknown, first_touch, first_check)
        note_unreadable_script(context, actions.unreadable_at or script.at, "run")

        if step.id:
            origins = self._set_outputs(step, state, lookup)
            # A command that was not read can write any output, also if a user describes its effects.
            is_fully_read = (
                len(actions.unknown_effects) == first_unknown and len(actions.declared_effects) == first_declared
            )
            if is_fully_read:
                self.values.record_outputs(step.id, script.text, state, origins, lookup, is_optional=may_be_skipped)
        self.values.certain.record_variables(state, is_optional=may_be_skipped)
        self.values.record_variables(script.text, state, is_optional=may_be_skipped)

    def _find_shell(self, step: Step, lookup: Lookup) -> str:
        """Return the value of `shell` for a step, "" for the default shell of Linux and macOS."""
        default = lookup.node.job.shell if lookup.call is None else None  # composite actions do not inherit it
        setting = step.shell or default
        shell = lookup.fill(setting.text).strip() if setting is not None else ""
        if self.is_on_windows and not shell:
            return "pwsh"
        return shell

    def _expand(self, step: Step, script: Script, lookup: Lookup) -> str:
        """Return the text of a script with the values of its expressions, and with lists of image tags written out."""
        tags = self.context.variables.get(TAGS_VARIABLE, ("",))[0]
        text = _select_input_options(step, script, lookup).fill(script.text)
        return expand_tag_loops(expand_tag_options(text, tags), self.context)

    def _evaluate(
        self, text: str, script: Script, options: _ShellOptions, lookup: Lookup, *, is_shell_script: bool
    ) -> State:
        """Evaluate the expanded text of a script, and return its commands. Raises TooLargeError."""
        may_be_replaced = self.values.may_be_replaced or bool(self.context.actions.unread_code)
        constants = self.values.certain.list_constants(
            Text(script.text, script.at), lookup, may_be_replaced=may_be_replaced
        )
        state = run_script(
            text,
            script.locate,
            self.context,
            errexit=options.errexit,
            pipefail=options.pipefail,
            constants=constants,
            note_work=lookup.run.budget.evaluate,
        )
        lookup.run.budget.spend(EFFECTS * len(state.commands))
        if not is_shell_script or any(command.name in {"powershell", "pwsh"} for command in state.commands):
            from auditor.collectors.github_actions.steps.other_languages import complete_powershell

            complete_powershell(state.commands, self.context)
        return state

    def _classify_by_name(
        self, step: Step, state: State, first_unknown: int, first_touch: int, first_check: int
    ) -> None:
        """Record unknown commands as a migration or a check, if the name of their step indicates one.

        The numbers are the positions at which the unknown effects, touches and checks of this script start.
        """
        effects = self.context.actions.unknown_effects[first_unknown:]
        locations = {effect.at for effect in effects}
        texts = {effect.command for effect in effects}
        unknown_commands = [  # a line can also contain known commands, so compare the text too
            command
            for command in state.commands
            if command.at in locations and remove_marks(clip(" ".join(command.words))) in texts
        ]
        record_titled_migration(step.name, unknown_commands, self.context, since=first_touch)
        locations -= {command.at for command in state.commands if command.name in HARMLESS}
        record_script_checks(step.name, state, locations, self.context, since=first_check)

    def _set_outputs(self, step: Step, state: State, lookup: Lookup) -> dict[str, Trace]:
        """Keep the outputs of a script with their image tags. Return their origins."""
        origins = {name: origin for name, (_, origin) in read_outputs(self.context, OUTPUTS).items()}
        has_plugin = has_plugin_build(state.commands, self.context)
        record = set_outputs(step, lookup, self.context, origins, has_unknown_outputs=has_plugin)
        self.values.record_tags(record, step.run.text if step.run else "", state)
        return origins


def find_inline_powershell(step: Step, uses: Text) -> Script | None:
    """Return the script in an input of `azure/powershell`, unless the step changes how errors are handled."""
    if not uses.text.lower().startswith("azure/powershell@") or "erroractionpreference" in map(str.lower, step.inputs):
        return None
    for name, script in step.scripts.items():
        if name.lower() == "inlinescript":
            return replace(script, text=f"$ErrorActionPreference = 'Stop'; {script.text}")
    return None


def _find_options(shell: str) -> _ShellOptions:
    """Return the options of a shell. A custom command such as `bash -e {0}` has only those that it names."""
    if shell in _DEFAULT_OPTIONS:
        return _DEFAULT_OPTIONS[shell]
    return _ShellOptions(errexit="-e" in shell, pipefail="pipefail" in shell)


def _select_input_options(step: Step, script: Script, lookup: Lookup) -> Lookup:
    """Return a lookup in which an input has a single value, if the `if` of the step allows only one of its options.

    With `if: inputs.action == 'apply'`, the script `terraform ${{ inputs.action }}` is `terraform apply`.
    """
    if step.condition is None:
        return lookup
    for name in dict.fromkeys(_INPUT_WORD.findall(script.text)):
        if name in lookup.chosen:
            continue
        options = lookup.run.dispatch_input(name).texts or ()
        if len(options) < 2:
            continue
        candidates = [replace(lookup, chosen={**lookup.chosen, name: known(option)}) for option in options]
        possible = [candidate for candidate in candidates if may_run(step, candidate)]
        if len(possible) == 1:
            lookup = possible[0]
    return lookup
