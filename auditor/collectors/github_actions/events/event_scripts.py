"""Evaluate the scripts of a workflow for one event, before its jobs are analyzed.

This gives the outputs that conditions and environments depend on, and shows which events run different commands.
"""

import re
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from functools import cache

from msgspec import Struct, field
from msgspec.structs import replace

from auditor.analysis.steps.commands.checks.checks import LINTERS, TESTERS
from auditor.analysis.steps.commands.interpreting import HARMLESS
from auditor.analysis.steps.scripts.scripts import describe_repository
from auditor.analysis.tools.loading import is_evaluated
from auditor.analysis.vocabulary.purposes import names_deployment, names_other_work, names_publication
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.collectors.github_actions.budget import STEP
from auditor.collectors.github_actions.calls.expand import JobNode, sort_jobs
from auditor.collectors.github_actions.events.events import Event, list_cases
from auditor.collectors.github_actions.jobs.runners import runs_on_windows
from auditor.collectors.github_actions.jobs.targets import uses_input
from auditor.collectors.github_actions.parsing.actions import MAX_LEVELS
from auditor.collectors.github_actions.parsing.workflow import Script, Step, local_path
from auditor.collectors.github_actions.steps.job_files import UNKNOWN_REVISION, JobFiles
from auditor.collectors.github_actions.values.certain_values import (
    ENVIRONMENT,
    OUTPUTS,
    VARIABLE,
    CertainValues,
    list_written,
)
from auditor.collectors.github_actions.values.conditions import (
    can_be_skipped,
    follows_failure,
    is_possible,
    list_required_successes,
    may_run,
)
from auditor.collectors.github_actions.values.lookup import (
    ActionCall,
    Lookup,
    RunContext,
    condition_key,
    output_key,
    unite,
)
from auditor.collectors.github_actions.values.step_outcomes import has_always_failed
from auditor.collectors.github_actions.values.written_variables import WrittenVariables, runs_unread_code
from auditor.model.ids import parent_of
from auditor.readers.github_expressions import ANY_STATUS, UNKNOWN, Values, known
from auditor.readers.github_expressions.functions import from_json
from auditor.readers.shell import constants
from auditor.readers.shell.run import run_once
from auditor.readers.shell.state import Command, Options, State
from auditor.readers.shell.unread_output import has_unread_output
from auditor.readers.text.located import Text
from auditor.readers.text.text_cache import cache_by_text

MAX_STEPS = 300
Summary = frozenset[tuple[str, ...]]
"""The programs that the scripts of a job run, and the environments that they name."""
_TRACED = re.compile(r"(?i)digest|sha|image")
"""Outputs whose origin matters, not their text."""
_PLAIN = re.compile(r"[\w./-]{0,100}")
_STATUS = re.compile(r"(?i)\b(?:always|failure|cancelled|success)\s*\(")
_JOB_STATE = re.compile(r"(?i)(?<!\.outputs)\.result\b|\[.result|(?<![\w.-])env[.\[]")
"""Values that depend on the results of jobs, or that a step can replace."""
_EVENT = re.compile(r"(?i)github[._](?:event_name|ref)")
_PART = re.compile(r"\$\{\{.*?\}\}|[\w$]+")


class EventScripts(Struct):
    """Evaluates the scripts of one workflow."""

    files: JobFiles
    has_several_events: bool
    undecided: list[Lookup] = []
    """The jobs with an output that only some branches of a script set to a known value, or that an input may
    determine."""
    varying: list[Lookup] = []
    """The jobs with an output or condition that has several known values, which can depend on the environment."""

    def add_outputs(self, nodes: Mapping[str, JobNode], context: RunContext) -> Event:
        """Return the only event of a run with its known outputs. Undecided ones are evaluated for each ref and option."""
        self.undecided, self.varying, event = [], [], context.events[0]
        outputs = self.evaluate(nodes, context)[0]
        self.undecided += self.varying if self.varying and any(map(_selects_environment, nodes.values())) else []
        names = {name for job in self.undecided for name in event.trigger.inputs if uses_input(job, name)}
        events = list_cases(event, names) if self.undecided else []
        cases = [self.evaluate(nodes, context.select(case), only_jobs=True)[0] for case in events]
        readers = {name.lower(): node for name, node in nodes.items()} if cases else {}
        for key in (key for case in cases[:1] for key in case if "#needs." in key and key not in outputs):
            values = unite(case.get(key, UNKNOWN) for case in cases)
            reader = Lookup(run=context, node=readers[parent_of(key)])
            if values.texts and (all(values.texts) or _is_skipped_without(key, reader)):
                outputs[key] = values
        events = [replace(case, outputs=outputs | own) for case, own in zip(events, cases, strict=True)]
        return replace(event, outputs=outputs, cases=tuple(events))

    def evaluate(
        self,
        nodes: Mapping[str, JobNode],
        context: RunContext,
        summarized: Container[str] = (),
        *,
        only_jobs: bool = False,
    ) -> tuple[dict[str, Values], dict[str, Summary]]:
        """Return the known outputs of steps and jobs for `Event.outputs`, and a summary of the jobs in `summarized`.
        `only_jobs`: skip the steps of jobs that have no outputs and do not select an environment."""
        outputs, summaries = dict[str, Values](), dict[str, Summary]()
        context = context.select(replace(context.events[0], outputs=outputs))
        list_outputs = cache(lambda name: list(_list_job_outputs(nodes[name], context, nodes)))
        for node in sort_jobs(nodes):
            lookup = Lookup(run=context, node=node, env=(node.job.env, node.workflow.env))
            outputs.update(_list_needed_outputs(lookup, nodes, list_outputs))
            steps = node.job.steps if node.job.outputs or _selects_environment(node) or not only_jobs else ()
            readers = _count_variable_readers(steps, node)
            writes_outputs = any(step.id and step.run and "OUTPUT" in step.run.text for step in steps)
            if self.has_several_events or readers or writes_outputs:
                self.files.clear()
                job = _Job(self, outputs, set() if node.id in summarized else None, runs_on_windows(lookup))
                count = len(steps) if job.summary is not None else max(readers, _count_writing_steps(steps))
                job.run_steps(steps[:count], lookup, 0)
                job.add_variables(lookup)
                summaries[node.id] = frozenset(job.summary or ())
        return outputs, summaries

    def rejects_event(self, node: JobNode, context: RunContext) -> bool:
        """Return whether a job always fails for the only event of a run, because a step tests the event and exits."""
        job = node.job
        for step in job.steps if job.continue_on_error is None else ():
            if step.run is None or "exit " not in step.run.text or step.continue_on_error is not None:
                continue
            text = " ".join(each.text for each in (job.condition, step.condition, step.run, *step.env.values()) if each)
            shell = step.shell or job.shell
            if not _EVENT.search(text) or _JOB_STATE.search(text) or (shell and shell.text not in {"bash", "sh"}):
                continue
            lookup = Lookup(run=context, node=node, env=(step.env,))  # earlier steps can replace other variables
            self.files.clear()
            state = None if can_be_skipped(step, lookup) else self.run_script(step.run, "", lookup, CertainValues())
            if state and not (state.unread or state.unread_code) and has_always_failed(state, step.run.text):
                return True
        return False

    def run_script(self, script: Script, folder: str, lookup: Lookup, values: CertainValues) -> State | None:
        """Return the state after a script, None if it cannot be evaluated."""
        given = values.list_constants(Text(script.text, script.at), lookup, may_be_replaced=False)
        state = State(
            locate=script.locate,
            find_script=self.files.find_script,
            resolve_expression=str,
            repository=describe_repository(self.files.workspace, self.files.find_own_path),
            constants=given,
            folder="" if folder == "." else folder,
            variables={name: options for name, options in given.environment.items() if _is_text(options)},
        )
        budget = lookup.run.budget
        state, error = run_once(lookup.fill(script.text), state, needs_all_variables=False, note_work=budget.evaluate)
        budget.spend(STEP // 5 + len(given.environment) + len(state.commands) // 2)
        return state if error is None else None


class _Job(Struct):
    """The steps of one job."""

    scripts: EventScripts
    outputs: dict[str, Values]
    summary: set[tuple[str, ...]] | None
    """None if only the outputs are needed."""
    windows: bool
    values: CertainValues | None = None
    """None until the first script."""
    variables: WrittenVariables = field(default_factory=WrittenVariables)
    _count: int = 0

    def run_steps(self, steps: Iterable[Step], lookup: Lookup, level: int) -> None:
        for step in steps:
            self._count += 1
            written = self.values.written if self.values is not None else {}
            outer = [_without(layer, written) for layer in lookup.env] if written else lookup.env
            inner = replace(lookup, env=(step.env, *outer))
            if self._count > MAX_STEPS:
                self.variables.forget()
                break
            if step.condition is not None and "env." in step.condition.text and not level:
                self._decide(step, step.condition, lookup, inner)
            if not may_run(step, inner):
                self._skip(step, inner)
            elif step.run is not None:
                self._run_script(step, step.run, inner)
            elif step.uses is not None and level < MAX_LEVELS:
                self._run_action(step, step.uses.text, inner, level)

    def add_variables(self, lookup: Lookup) -> None:
        """Keep the variables that the outputs of the job can read."""
        for name in self.variables.options if lookup.node.job.outputs else ():
            if (texts := self.variables.look_up(name, lookup).texts) is not None:
                self.outputs[output_key(lookup.node, "env", "", name)] = known(*texts)
                self.scripts.undecided += [lookup] if len(texts) > 1 else []

    def _decide(self, step: Step, condition: Text, start: Lookup, lookup: Lookup) -> None:
        """Keep the result of a condition that reads the variables of earlier steps."""
        key, result = condition_key(step, lookup), self.variables.decide(step, condition, start, lookup)
        if key in self.outputs:  # an alias repeats the step
            self.outputs[key] = known(True, False)
        elif result is not None:
            self.outputs[key] = result
            self.scripts.varying += [lookup] if len(result.options) > 1 else []

    def _skip(self, step: Step, lookup: Lookup) -> None:
        if step.run is None or step.condition is None:
            return
        if not _JOB_STATE.search(step.condition.text) or condition_key(step, lookup) in self.outputs:
            self.variables.record_skipped(step.run.text)
            if step.id:
                self._add_outputs(step, lookup, dict.fromkeys(_list_mentioned_outputs(step.run.text), ("",)))
        elif "GITHUB_ENV" in step.run.text:
            self.variables.forget()

    def _run_action(self, step: Step, uses: str, lookup: Lookup, level: int) -> None:
        files = self.scripts.files
        if uses.lower().startswith("actions/checkout@"):
            folder = lookup.fill(step.inputs["path"].text) if "path" in step.inputs else "."
            files.add_checkout(folder, UNKNOWN_REVISION if "repository" in step.inputs else None)
        action = files.find_action(local_path(uses)) if local_path(uses) and not lookup.node.workflow.origin else None
        if action is None or action.using != "composite":
            self.variables.record_action(step, uses)
        else:
            call = ActionCall(step.inputs, action.inputs, lookup, files.add_action(action), action.origin)
            inner = replace(lookup, call=call, step_prefix=f"{lookup.step_prefix}{step.id or f'line {step.at.line}'}/")
            self.run_steps(action.steps, inner, level + 1)
            if step.id and not can_be_skipped(step, lookup):
                texts = {name: inner.value_of(value).texts for name, value in action.outputs.items()}
                self._add_outputs(step, lookup, {name: values for name, values in texts.items() if values})

    def _run_script(self, step: Step, script: Script, lookup: Lookup) -> None:
        job, self.values = lookup.node.job, self.values or CertainValues()
        shell = step.shell or (job.shell if lookup.call is None else None)
        is_posix = not self.windows if shell is None else shell.text.startswith(("bash", "sh"))
        folder, state = lookup.folder_of(step), None
        if is_posix:
            state = self.scripts.run_script(script, lookup.fill(folder.text) if folder else "", lookup, self.values)
        if state is None:
            self.variables.forget()
            return
        is_optional = can_be_skipped(step, lookup)
        self.values.record_variables(state, is_optional=is_optional or lookup.call is not None)
        if self.summary is not None:
            self.summary.update(entry for command in state.commands for entry in _summarize(command))
            self.summary.update(_summarize_undecided(state))
        may_end = is_optional or lookup.call is not None or step.continue_on_error is not None
        self.variables.record_script(script.text, state, is_optional=may_end)
        if not step.id or state.choices or step.continue_on_error is not None:
            return
        has_other_writers = runs_unread_code(state) or any(command.name not in HARMLESS for command in state.commands)
        unset = constants.ANY if has_other_writers else ""
        written = list_written(state, OUTPUTS)
        if not any("$" in name for name in written):
            written = dict.fromkeys(_list_mentioned_outputs(script.text), (constants.UNSET,)) | written
        texts = {
            name: (*(unset if value == constants.UNSET else value for value in options), *[""] * is_optional)
            for name, options in written.items()
        }
        self._add_outputs(step, lookup, texts)

    def _add_outputs(self, step: Step, lookup: Lookup, texts: Mapping[str, tuple[str, ...]]) -> None:
        """Keep the outputs that are fully known, unless a step that can run after a failure reads them."""
        if not texts:
            return
        conditions = [other.condition.text for other in lookup.node.job.steps if other.condition is not None]
        if not any(f"steps.{step.id}." in text and _STATUS.search(text) for text in conditions):
            for name, values in texts.items():
                if _is_selecting(name, values):
                    self.outputs[output_key(lookup.node, "steps", lookup.step_prefix + step.id, name)] = known(*values)
                    self.scripts.varying += [lookup] if len(set(values)) > 1 else []
                elif lookup.node.job.outputs and (
                    lookup.run.events[0].trigger.inputs or any(each and _is_selecting(name, (each,)) for each in values)
                ):
                    self.scripts.undecided.append(lookup)


def _selects_environment(node: JobNode) -> bool:
    return node.job.environment is not None and "${{" in node.job.environment.name.text


def _count_variable_readers(steps: Sequence[Step], node: JobNode) -> int:
    """Return the number of steps up to the last condition or output that can read a variable in GITHUB_ENV."""
    if not any(step.run is not None and "GITHUB_ENV" in step.run.text for step in steps):
        return 0
    if any("env." in text.text for text in node.job.outputs.values()):
        return len(steps)
    readers = (number for number, step in enumerate(steps, 1) if step.condition and "env." in step.condition.text)
    return max(readers, default=0)


def _count_writing_steps(steps: Sequence[Step]) -> int:
    """Return the number of steps up to the last one that can write an output. Each local action counts, because the
    earlier checkouts determine which file it is."""
    writes = [bool(local_path(step.uses.text) if step.uses is not None else step.id) for step in steps]
    return len(steps) - writes[::-1].index(True) if any(writes) else 0


def _without(layer: Mapping[str, Text], names: Mapping[str, Options]) -> Mapping[str, Text]:
    """Return `env` without the variables that a step may have replaced."""
    return {name: text for name, text in layer.items() if name not in names}


def _is_text(options: tuple[str, ...]) -> bool:
    return all(options) and all(map(constants.is_known, options))


def _is_selecting(name: str, values: tuple[str, ...]) -> bool:
    """Return whether an output has only values such as `true`, `staging` or a matrix. An output that is empty in some
    runs is left to the analysis of the job."""
    is_plain = all(_PLAIN.fullmatch(value) or _is_json(value) for value in values)
    return is_plain and (all(values) or not any(values)) and not _TRACED.search(name)


def _is_json(value: str) -> bool:
    """Return whether a value is a known list or mapping, as for a matrix."""
    return constants.is_known(value) and "$" not in value and isinstance(from_json(value), list | dict)


def _is_skipped_without(key: str, lookup: Lookup) -> bool:
    """Return whether the condition of a job is false if an output is empty."""
    condition = lookup.node.job.condition
    empty = replace(lookup, chosen={key: known("")}, find_result=lambda _: "")
    return condition is not None and not is_possible(condition, empty, ANY_STATUS)


def _list_mentioned_outputs(text: str) -> list[str]:
    """Return the outputs that some branch of a script writes."""
    lines = (line.partition("echo ")[2] for line in text.splitlines() if "GITHUB_OUTPUT" in line)
    return [line.partition("=")[0].strip("\"' ") for line in lines if "=" in line]


def _summarize(command: Command) -> Iterator[tuple[str, ...]]:
    """Yield the program of a command that can have effects, and the environments that it names."""
    has_effects = command.name not in HARMLESS or command.is_expanded or "publish" in command.words
    if has_effects:
        verb = "".join(command.words[1:2])
        yield command.name, verb if verb.isalpha() and not getattr(command.words[-1], "dynamic", "") else ""
    if has_effects or not {OUTPUTS, ENVIRONMENT}.isdisjoint(command.writes):
        for name in _list_environments(" ".join([*command.words[1:], *command.prefix.values()])):
            yield "", name


@cache_by_text
def _list_environments(arguments: str) -> tuple[str, ...]:
    """Return the words that name an environment or the tag `latest`."""
    words = (part for part in _PART.findall(arguments) if "$" not in part)
    return tuple(word for word in words if names_production(word) or names_other_environment(word) or word == "latest")


def _summarize_undecided(state: State) -> Iterator[tuple[str, ...]]:
    """Yield the programs in branches that an unread program may select, which separates pull requests from pushes."""
    if state.choices and any(has_unread_output(command.words) for command in state.commands):
        for arm in (arm for choice in state.choices for arm in choice.arms if not arm.occurs):
            yield from (
                ("?", *entry) for command in filter(_may_release, arm.commands) for entry in _summarize(command)
            )


def _may_release(command: Command) -> bool:
    """Return whether a command may deploy or publish. Checks, and unknown programs that supply a value, do not."""
    text = " ".join([command.name, *command.words[1:4]])
    if command.name in LINTERS or command.name in TESTERS:
        return False
    if command.name == "curl" or any(map(is_evaluated, text.split())):
        return True
    return names_deployment(text) or names_publication(text) or not (command.nested or names_other_work(text))


def _list_needed_outputs(
    lookup: Lookup, nodes: Mapping[str, JobNode], list_outputs: Callable[[str], list[tuple[str, tuple[str, ...]]]]
) -> Iterator[tuple[str, Values]]:
    """Yield the known outputs of the jobs that a job needs. They are unknown if it can start without them."""
    node, condition = lookup.node, lookup.node.job.condition
    ignores_status = condition is not None and _STATUS.search(condition.text) is not None
    can_follow_failure = condition is not None and ignores_status and follows_failure(condition, lookup)
    required = list_required_successes(condition) if condition is not None and ignores_status else set()
    for need in (nodes[name] for name in node.needs):
        may_be_missing = can_follow_failure or (ignores_status and (need.needs or need.job.condition or need.is_call))
        for name, texts in list_outputs(need.id):
            key = output_key(node, "needs", need.job.id, name)
            if not may_be_missing or need.job.id.lower() in required:
                yield key, known(*texts)
            elif _is_skipped_without(key, lookup):
                yield key, known(*texts, "")


def _list_job_outputs(
    node: JobNode, context: RunContext, nodes: Mapping[str, JobNode]
) -> Iterator[tuple[str, tuple[str, ...]]]:
    """Yield the known outputs of a job, or of the workflow that it calls."""
    if node.job.matrix is not None or node.job.continue_on_error is not None:
        return
    lookup = Lookup(run=context, node=node, env=(node.job.env, node.workflow.env))
    for name, text in node.job.outputs.items():
        texts = lookup.value_of(text).texts if not _JOB_STATE.search(text.text) else None
        if variable := VARIABLE.fullmatch(text.text.strip()):
            texts = context.output(output_key(node, "env", "", variable[1])).texts
        if texts and _is_selecting(name, texts):
            yield name, texts
    for called in (nodes[name] for name in node.called if name in nodes):
        passed = called.workflow.outputs
        if called.job.condition is None and not called.needs:
            for output, values in _list_job_outputs(called, context, nodes):
                reference = f"${{{{jobs.{called.job.id}.outputs.{output}}}}}"
                yield from ((name, values) for name, text in passed.items() if "".join(text.text.split()) == reference)
