"""Track the texts that scripts pass to later steps through GITHUB_ENV and GITHUB_OUTPUT, and set the variables of a step."""

import re
from collections.abc import Mapping
from contextlib import suppress

from msgspec import Struct, field
from msgspec.structs import replace

from auditor.analysis.steps.context import Actions, JobContext
from auditor.analysis.steps.files.file_text import resolve_output
from auditor.analysis.steps.images.tags import find_common_kind, is_image_list
from auditor.analysis.steps.scripts.scripts import has_unnamed_values, read_variables
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.collectors.github_actions.jobs.legs import omit_skipped_runs
from auditor.collectors.github_actions.known_actions.image_tags import TAGS_VARIABLE
from auditor.collectors.github_actions.values.certain_values import ENVIRONMENT, OUTPUTS, CertainValues
from auditor.collectors.github_actions.values.lookup import Lookup, parse_stored
from auditor.model.facts.actions import Trace
from auditor.readers.shell import constants
from auditor.readers.shell.state import Command, State
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split
from auditor.readers.text.located import Text
from auditor.readers.text.references import is_reference

DIGEST_ORIGINS = frozenset({"build", "check", "promotion", "artifact"})
"""Outputs with these origins remain references, so that the digest can be traced."""
# A variable or the output of a command, which has another meaning in other steps.
_SHELL_VALUE = re.compile(r"\$(?!\{\{|\{?GITHUB_)|`")
_ITEM = re.compile(r"(?m)(?:^|(?<=,)|(?<=, ))\$\{\{[^{}]*\}\}(?= *(?:,|$))")
_COMMIT_IN_TAG = re.compile(r"\$\((?:git rev-parse |echo \$\{*\s*(?:github\.sha|GITHUB_SHA))[^()]*\)")
# Registries accept only names in lower case.
_LOWER_CASE = re.compile(r"\$\(echo (.{1,500}) \| tr '?\[?(?::upper:|A-Z)\]?'? '?\[?(?::lower:|a-z)\]?'?\)")
# Commands that may run only under a condition.
_BRANCH = re.compile(r"\b(?:if|case)\s|&&|\|\|")
_OUTPUT = re.compile(r"\$\{\{ (?:jobs|steps)\.")
_DATED_TAG = re.compile(r"([A-Za-z]+[_-])\$\(date [^()]*\)")
_WORD = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.-]*")
_ARGUMENTS = re.compile(r"[\w.:=/-]+(?: [\w.:=/-]+)+")
_RESULT = re.compile(r"(?:&&|\|\||\{\{)\s*([\w./-]+)\s*(?=\|\||\}\})")
"""A value of a context that can be the result of an expression."""
_STORED_CONDITION = re.compile(r"\b(?:env|jobs|needs|secrets|steps|vars)\.")
_UNDECIDED = "${undecided}"
_VARIABLE = re.compile(r"\$\{\{\s*env\.([\w-]+)\s*\}\}")
_FILE_CONTENT = re.compile(r"\$\(cat ((?:[\w.-]+/)*([\w.-]+))\)")
_FILE_WRITERS = frozenset({"aws", "az", "cp", "gcloud", "git", "gsutil", "mv", "rsync", "scp", "tar", "unzip"})
_LITERAL_VARIABLE = re.compile(r"\w+=[^$`]*")
# A variable with a default value: `${NAME:-prod}`.
_DEFAULT = re.compile(r"\$\{(\w+):?[-=]")


class StepValues(Struct):
    """The values that the steps of one variant of a job have written so far."""

    context: JobContext
    written: dict[str, tuple[str, ...]] = {}
    """The variables in GITHUB_ENV, with all possible values. They replace those in `env` of the job and the workflow."""
    certain: CertainValues = field(default_factory=CertainValues)
    may_be_replaced: bool = False
    """Whether a step may have written variables to GITHUB_ENV that `written` lacks."""
    _commands: list[Command] = []
    """The commands of earlier steps."""
    _optional: set[str] = set()
    """The variables, and the outputs as `steps.ID.outputs.NAME`, that are empty if a step or command is skipped."""

    def set_variables(self, lookup: Lookup) -> None:
        """Set the environment variables of a step: `env` of the workflow, the job and the step, and those in GITHUB_ENV."""
        earlier = self.context.variables
        tags = {TAGS_VARIABLE: earlier[TAGS_VARIABLE]} if TAGS_VARIABLE in earlier else {}
        variables = {"GITHUB_WORKSPACE": ("/workspace",)} | tags | self.written
        if lookup.call is not None:
            variables["GITHUB_ACTION_PATH"] = (lookup.call.folder,)
        for depth, layer in reversed(list(enumerate(lookup.env))):
            outer = replace(lookup, env=lookup.env[depth + 1 :]) if layer else lookup
            for name, text in layer.items():
                options = outer.value_of(text).options  # counts toward the limit, also for a stored value
                if parse_stored(text.text):
                    variables[name] = (outer.fill(text.text),)
                    continue
                if len(options) == 1 and isinstance(options[0], str):
                    variables[name] = (options[0],)
                    continue
                values = [option for option in options if isinstance(option, str)]
                known_values = len(values) == len(options) and values
                if len(values) > 1 and _OUTPUT.search(outer.fill(text.text)):  # they can depend on each other
                    known_values = False
                copied = _VARIABLE.fullmatch(text.text.strip())
                written = self.written.get(copied[1], ()) if copied is not None else ()
                filled = "" if known_values else self.context.fill_image(outer.fill(text.text))
                variables[name] = tuple(known_values) if known_values else written or (filled,)
        self.context.variables = variables
        self.context.list_results = lambda expression: _list_results(expression, lookup)

    def fill_written(self, text: str) -> str:
        """Replace `${{ env.NAME }}` by the text that earlier steps wrote to GITHUB_ENV, if there is only one. Computed
        images, also those in outputs, replace only whole items of a list: a script would run their commands."""
        if "${{" not in text:
            return text

        def fill(match: re.Match[str]) -> str:
            values = [_name_commit_in_tag(value) for value in self.written.get(match[1], ())]
            is_known = len(values) == 1 and match[1] not in self._optional and not _SHELL_VALUE.search(values[0])
            return values[0] if is_known else match[0]

        def fill_item(match: re.Match[str]) -> str:
            values = self.list_written(match[0])
            return values[0] if len(values) == 1 and self._has_images(values[0]) else self.context.fill_image(match[0])

        text = _ITEM.sub(fill_item, text)
        return _VARIABLE.sub(fill, text) if self.written and "env." in text and not self.may_be_replaced else text

    def list_written(self, text: str) -> list[str]:
        """Return the texts that earlier steps can have written for `${{ env.NAME }}`, [] unless all are known."""
        match = None if self.may_be_replaced else _VARIABLE.fullmatch(text.strip())
        values = [_name_commit_in_tag(value) for value in self.written.get(match[1], ())] if match else []
        return values if all(self._has_images(value) or not _SHELL_VALUE.search(value) for value in values) else []

    def record_tags(self, step: Actions, script: str, state: State) -> None:
        """Add the tags and images in the outputs of the last script to the record of its step."""
        is_complete = not has_unnamed_values(self.context, OUTPUTS)
        for name, values in self._read(OUTPUTS, state).items():
            step.tag_kinds[name] = find_common_kind(values, self.context)
            if is_complete and len(values) == 1 and not _BRANCH.search(script):
                dated = _DATED_TAG.fullmatch(values[0])
                if dated and dated[1] in script and names_other_environment(dated[1]):
                    step.stage_tags |= {name}
            if is_complete and set(values) == {"true", "false"} and len(step.outputs) > 1:
                from auditor.collectors.github_actions.values.paired_outputs import list_commit_cases

                step.commit_cases = frozenset(list_commit_cases(state, self.context))
            step.tag_values[name] = _hide_undecided(values, state)
            texts = [_name_commit_in_tag(value) for value in values]
            if is_complete and step.outputs[name].kind not in DIGEST_ORIGINS and all(map(self._has_images, texts)):
                step.tag_lists[name] = " ".join(texts).replace("\n", " ")

    def _read(self, path: str, state: State) -> dict[str, tuple[str, ...]]:
        """Return the values that the last script wrote to a file. The text of a line has only the value that the last
        branch assigned to a variable, so the words and arguments of the other branches are added."""
        variables = read_variables(self.context, path)
        for name, values in variables.items():
            options = state.certain.get(constants.PRINTED + name, ())
            words = [each for each in options if _WORD.fullmatch(each) and each in state.assigned_values]
            printed = [each for each in options if each != constants.UNSET]
            if len(printed) > len(values) and any(map(_ARGUMENTS.fullmatch, printed)):
                words = [each if constants.is_known(each) else _UNDECIDED for each in printed]
            variables[name] = tuple(dict.fromkeys((*words, *values))) if set(words) - set(values) else values
        return variables

    def _has_images(self, text: str) -> bool:
        return is_image_list(text, self.context)

    def allow_defaults(self, script: str, lookup: Lookup) -> None:
        """Add the empty value to the variables that may not be set, if a script has a default value for them."""
        variables = dict(self.context.variables)
        for name in variables.keys() & _DEFAULT.findall(script) if self._optional else ():
            source = next((layer[name].text.strip("${} ") for layer in lookup.env if name in layer), name)
            if source in self._optional:
                variables[name] = (*variables[name], "")
        self.context.variables = variables

    def record_outputs(
        self, step: str, script: str, state: State, origins: Mapping[str, Trace], lookup: Lookup, *, is_optional: bool
    ) -> None:
        """Keep the texts that the last script wrote to the outputs of the step with the ID `step`, if they are all known.
        `is_optional`: whether the step can be skipped."""
        if self.context.actions.storage.ran_unknown_program or has_unnamed_values(self.context, OUTPUTS):
            return
        for name, written in self._read(OUTPUTS, state).items():
            values = tuple(map(_name_commit_in_tag, written))
            if origins[name].kind not in DIGEST_ORIGINS and not any(map(_SHELL_VALUE.search, values)):
                lookup.script_outputs[f"{lookup.step_prefix}{step}.{name}"] = values
                if is_optional or _BRANCH.search(script):
                    self._optional.add(f"steps.{step}.outputs.{name}")

    def insert_files(self, state: State) -> None:
        """Replace the output of `cat FILE >> "$GITHUB_ENV"` by the variables in this file, unless an earlier command
        can have changed it."""
        actions, text = self.context.actions, state.files.get(ENVIRONMENT, "").strip()
        file = _FILE_CONTENT.fullmatch(text) if len(state.commands) == 1 else None
        if file is None:
            self._commands += state.commands
            return
        if actions.unread_code or actions.storage.may_be_downloaded(file[1]):
            return
        if any(each.name in _FILE_WRITERS or file[2] in " ".join(each.words) for each in self._commands):
            return
        with suppress(Unreadable):  # the variables remain unknown
            content = resolve_output(text, state.commands[0], self.context)
            if content and all(map(_LITERAL_VARIABLE.fullmatch, filter(None, content.splitlines()))):
                state.files = {**state.files, ENVIRONMENT: content}
                actions.files = {**actions.files, ENVIRONMENT: content}

    def record_variables(self, script: str, state: State, *, is_optional: bool) -> None:
        """Keep the variables that the last script wrote to GITHUB_ENV. `is_optional`: whether the step can be skipped."""
        has_branches = ENVIRONMENT in self.context.actions.files and _BRANCH.search(script) is not None
        has_unnamed = has_unnamed_values(self.context, ENVIRONMENT)
        self.may_be_replaced |= (
            "GITHUB_ENV" in script and self.context.actions.storage.ran_unknown_program
        ) or has_unnamed
        has_other_values = has_branches and has_unnamed
        for name, values in self.written.items() if has_unnamed else ():  # such as a file that replaces them
            self.written[name] = tuple(dict.fromkeys((*values, f"${{{{ env.{name} }}}}")))
        for name, values in self._read(ENVIRONMENT, state).items():
            is_decided = (constants.single(self.certain.written.get(name, constants.UNKNOWN)),) == values
            is_certain = is_decided or not (is_optional or has_branches)
            earlier = () if is_certain else self.context.variables.get(name, ())
            unknown = (f"${{{{ env.{name} }}}}",) if has_other_values else ()
            self.written[name] = tuple(dict.fromkeys((*earlier, *values, *unknown)))
            if is_certain:
                self._optional.discard(name)
            elif not earlier:
                self._optional.add(name)


def _hide_undecided(values: tuple[str, ...], state: State) -> tuple[str, ...]:
    """Replace `latest` by an unknown value, if it is not known that any run takes the branch that selects it."""
    arms = (arm for choice in state.choices for arm in choice.arms if not arm.occurs)
    is_undecided = "latest" in values and any("latest" in arm.values for arm in arms)
    return tuple(_UNDECIDED if value == "latest" else value for value in values) if is_undecided else values


def _list_results(expression: str, lookup: Lookup) -> tuple[str, ...]:
    """Return the texts that an expression such as `CONDITION && 'latest' || github.sha` can have."""
    if lookup.node.job.condition is not None and "github." in expression:
        lookup = omit_skipped_runs(lookup)
    texts = lookup.value_of(Text(expression, lookup.node.job.at)).options
    words = [text for text in texts if isinstance(text, str)]
    if _STORED_CONDITION.search(expression.rpartition("&&")[0]):
        words = [_UNDECIDED if word == "latest" else word for word in words]
    others = () if len(words) == len(texts) else _RESULT.findall(expression)
    typed = {path.partition("inputs.")[2] for path in others}
    defaults = (
        each.default for event in lookup.run.events for key, each in event.trigger.inputs.items() if key in typed
    )
    words += [text.text for text in defaults if text is not None and names_production(text.text)]
    return (*words, *(f"${{{{ {path} }}}}" for path in others))


def selects_git_tag(expression: str, lookup: Lookup) -> bool:
    """Return whether an expression such as `CONDITION && github.ref_name || github.sha` selects the Git tag, in a
    pipeline that only tags and people start."""
    if "||" not in expression or not is_reference(expression):
        return False
    events = tuple(event for event in lookup.run.events if event.cause != "manual")
    if {event.cause for event in events} != {"tag"}:
        return False
    names = {"github.ref_name", *("github.event.release.tag_name" for event in events if event.name == "release")}
    marked = _RESULT.sub(lambda it: it[0].replace(it[1], "'(tag)'") if it[1] in names else it[0], expression)
    values = lookup.enter(replace(lookup.run, events=events)).value_of(Text(marked, lookup.node.job.at))
    return "(tag)" in values.options


def _name_commit_in_tag(value: str) -> str:
    """Return an image with `${{ github.sha }}` in place of a command that prints the commit or its beginning in the tag.
    A conversion of the whole image to lowercase is removed. Other values stay unchanged."""
    image = lowered[1] if (lowered := _LOWER_CASE.fullmatch(value)) else value
    name, tag, digest = split(image)
    if "/" not in name or not tag or digest or not image.startswith(name):
        return value
    return f"{name}:{_COMMIT_IN_TAG.sub('${{ github.sha }}', tag)}"
