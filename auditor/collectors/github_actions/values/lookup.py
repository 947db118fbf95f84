"""Look up the contexts of expressions: `github`, `inputs`, `env`, `matrix`, `needs` and others."""

import re
from collections.abc import Callable, Iterable, Mapping

from msgspec import Struct, field
from msgspec.structs import replace

from auditor.analysis.steps.scripts.traced_values import Traced
from auditor.collectors.github_actions.budget import Budget
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.events.event_context import look_up_github
from auditor.collectors.github_actions.events.events import Event
from auditor.collectors.github_actions.inputs.outsider_context import Outsider
from auditor.collectors.github_actions.parsing.workflow import Input, Revision, Step
from auditor.collectors.github_actions.values.output_expressions import rewrite_outputs
from auditor.readers.github_expressions import (
    ANY_TEXT,
    UNKNOWN,
    ExpressionError,
    Value,
    Values,
    evaluate,
    fill,
    fill_values,
    find_expressions,
    known,
    parse,
)
from auditor.readers.text.located import Text
from auditor.readers.text.text_cache import cache_by_text

MAX_LEVELS = 20
"""Inputs and variables can refer to each other to this depth."""
Path = tuple[str, ...]
PATH = re.compile(r"[A-Za-z_][\w-]*(?:\.[\w/ -]+)*")
"""An expression that only reads a context value, such as `needs.build.outputs.digest`."""
_STEP_OUTPUT = re.compile(r"\$\{\{ steps\.([^{}]+)\.outputs\.([\w-]+) \}\}")
_ANY_RESULT = known("success", "failure", "cancelled", "skipped")
_STORED = re.compile(r"\$\{\{ *(secrets|vars)\.(?a:([A-Za-z_]\w{0,200})) *\}\}")
_GLOBAL = re.compile(r" (?:github|runner|vars)\.\w+ ")
_OPERATION_LENGTH = 20
"""The characters of a filled expression that count as one operation. Callers that repeat an input multiply its length."""
_SECRET_INDEX = re.compile(r"secrets\[([^\[\]]+)\]")


@cache_by_text
def parse_stored(text: str) -> tuple[str, str] | None:
    """Return the context and name if a text is only a secret or a variable, as most values in `env` are."""
    return (match[1], match[2]) if (match := _STORED.fullmatch(text)) else None


class RunContext(Struct, frozen=True):
    """The runs for which a workflow is evaluated: those of one event, or of several that run the same steps."""

    events: tuple[Event, ...]
    repository: str = ""
    """OWNER/NAME, "" if it is unknown."""
    default_branch: str = ""
    host: str = ""
    """The host of the remote, "" if it is unknown."""
    workflow: str = ""
    """The name of the workflow that the events start."""
    outsider: Outsider | None = None
    """The part of a person without write access, if only such runs are evaluated."""
    budget: Budget = field(default_factory=Budget)

    def select(self, *events: Event) -> RunContext:
        """Return the runs of other events."""
        return replace(self, events=events)

    def github(self, path: Path) -> Values:
        """Return a value of the context `github`."""
        if self.outsider is not None:
            is_push = any(
                event.name == "workflow_run" or "synchronize" in event.actions.options for event in self.events
            )
            if (value := self.outsider.look_up(path, is_push=is_push)) is not None:
                return value
        if path == ("workflow",) and self.workflow and all(event.name != "workflow_call" for event in self.events):
            return known(self.workflow)
        found = [look_up_github(path, event, self.repository, self.default_branch, self.host) for event in self.events]
        return unite(found)

    def output(self, key: str) -> Values:
        """Return an output of a step or job."""
        values = [event.outputs[key] for event in self.events if key in event.outputs]
        return unite(values) if len(values) == len(self.events) else ANY_TEXT

    def dispatch_input(self, name: str) -> Values:
        """Return an input of `workflow_dispatch`. It is null for other events."""
        return unite(_dispatch_value(event, name) for event in self.events)


def _dispatch_value(event: Event, name: str) -> Values:
    declared = _find(event.trigger.inputs, name)
    if event.name not in {"workflow_dispatch", "workflow_call"} or declared is None:
        return known(None)
    if declared.type == "choice" and declared.options:
        return known(*declared.options)
    return known(True, False) if declared.type == "boolean" else ANY_TEXT


def output_key(reader: JobNode, context: str, owner: str, name: str) -> str:
    """Return the key in `Event.outputs` for an output that a job reads as `CONTEXT.OWNER.outputs.NAME`."""
    return f"{reader.id}#{context}.{owner}.{name}".lower()


def condition_key(step: Step, lookup: Lookup) -> str:
    """Return the key in `Event.outputs` for the result of a step's condition, if it reads variables of earlier steps."""
    return f"{lookup.node.id}#if.{lookup.step_prefix}{step.at.line}.{step.condition and step.condition.text}"


def leg_key(node: JobNode) -> str:
    """Return the key in `Lookup.chosen` for the values of one job of a computed matrix."""
    return f"{node.id}#matrix".lower()


def unite(several: Iterable[Values]) -> Values:
    """Return all values that any of several can have."""
    return known(*[option for values in several for option in values.options])


class ActionCall(Struct, frozen=True):
    """The step that runs a composite action."""

    inputs: Mapping[str, Text]
    """`with`"""
    declared: Mapping[str, Input]
    outer: Lookup
    """The contexts of the step."""
    folder: str = ""
    """The folder of the action on the runner."""
    origin: Revision | None = None
    """The repository of the action, None for that of the job."""
    values: dict[str, Values] = {}
    """The inputs that were read. The runner evaluates them once, before the first step."""
    texts: dict[tuple[str, int], str] = {}
    """Input and `Lookup.level` -> its filled text."""


class Lookup(Struct, frozen=True, kw_only=True):
    """The contexts at a position in a job."""

    run: RunContext
    node: JobNode
    leg: Mapping[str, Text] = {}
    """The values of the matrix."""
    chosen: Mapping[str, Values] = {}
    """Inputs of `workflow_dispatch`, outputs by `output_key` and matrices by `leg_key`, for which a single value is evaluated."""
    find_result: Callable[[str], str] | None = None
    """Returns the result of a needed job by its ID, such as `failure`, or "" for any result. None if all jobs succeed."""
    env: tuple[Mapping[str, Text], ...] = ()
    """The `env` of step, job and workflow, in this order."""
    call: ActionCall | None = None
    """Inside of a composite action: the step that runs it."""
    step_prefix: str = ""
    """Inside of a composite action: the ID of that step with `/`."""
    step_outputs: dict[str, str] = {}
    """`STEP.OUTPUT` -> its text, for the steps so far. Other outputs are unknown."""
    script_outputs: dict[str, tuple[str, ...]] = {}
    """`STEP.OUTPUT` -> the texts that a script can write to it. Conditions ignore them, because the output can also be
    empty."""
    traced: dict[str, dict[str, Traced]] = {}
    """The outputs and variables that the steps and jobs of the run have written, for `value_origins`."""
    level: int = 0

    def __call__(self, path: Path) -> Values:
        """Return the value at a path, such as `github.ref`."""
        self.run.budget.spend(1)
        context, rest = path[0].lower(), path[1:]
        if context == "github" and rest == ("action_path",) and self.call is not None and self.call.folder:
            return known(self.call.folder)
        if context == "job" and len(rest) == 1 and (origin := self.node.workflow.origin) is not None:
            value = {"workflow_repository": origin.repository, "workflow_sha": origin.ref}.get(rest[0])
            return UNKNOWN if value is None else known(value)
        if context == "github" and rest:
            # The event contains inputs as text, also `true` and `false`.
            return _as_text(self._dispatch_input(rest[2])) if self._is_event_input(rest) else self.run.github(rest)
        if context in {"inputs", "env"} and len(rest) == 1:
            return self._input(rest[0]) if context == "inputs" else self._variable(rest[0])
        if context == "matrix" and rest:
            text = self.leg.get(".".join(rest))
            return self._matrix_values(rest) if text is None else self.value_of(text)
        if context == "needs" and not rest and self.find_result:  # `needs.*.result`
            results = {need.text: self.find_result(self.prefix + need.text) for need in self.node.job.needs}
            self.run.budget.spend(len(results))
            return known(
                {job: {"result": result or _ANY_RESULT, "outputs": UNKNOWN} for job, result in results.items()}
            )
        if context == "needs" and rest[1:] == ("result",):
            result = self.find_result(self.prefix + rest[0]) if self.find_result else "success"
            return known(result) if result else _ANY_RESULT
        if context == "steps" and len(rest) == 3 and f"{self.step_prefix}{rest[0]}.{rest[2]}" in self.step_outputs:
            return known(self.step_outputs[f"{self.step_prefix}{rest[0]}.{rest[2]}"])
        if context in {"steps", "needs"} and len(rest) == 3 and rest[1].lower() == "outputs":
            key = output_key(self.node, context, self.step_prefix + rest[0] if context == "steps" else rest[0], rest[2])
            return self.chosen.get(key) or self.run.output(key)
        return ANY_TEXT if context in {"vars", "secrets", "steps", "needs"} else UNKNOWN

    @property
    def prefix(self) -> str:
        """The beginning of the IDs of all jobs in the same workflow."""
        return f"{self.node.caller.id}/" if self.node.caller is not None else ""

    def list_legs(self) -> tuple[dict[str, Text], ...]:
        """Return the jobs of the matrix, without those that `exclude` removes for all events of the run."""
        matrix = self.node.job.matrix
        if matrix is None or not matrix.exclusions:
            return matrix.legs if matrix is not None else ()
        outside = replace(self, leg={}, env=(), level=self.level + 1)

        def evaluate(values: dict[str, Text]) -> set[tuple[str, str]]:
            options = {key: outside.value_of(text).options for key, text in values.items()}
            certain = {key: each[0] for key, each in options.items() if len(each) == 1}
            return {(key, str(value).lower()) for key, value in certain.items() if isinstance(value, str | bool)}

        excluded = [found for entry in matrix.exclusions if len(found := evaluate(entry)) == len(entry)]
        return tuple(leg for leg in matrix.legs if not any(map(evaluate(leg).issuperset, excluded))) or matrix.legs

    def _matrix_values(self, path: Path) -> Values:
        """Return all values that the jobs of the matrix have, also if an expression computes them."""
        matrix, name = self.node.job.matrix, ".".join(path)
        if matrix is None or self.level > MAX_LEVELS:
            return UNKNOWN
        deeper = self.descend(1)
        if any(name in leg for leg in matrix.legs):  # it is null in the jobs that lack it
            legs = [self.leg] if self.leg else self.list_legs()
            return unite(deeper.value_of(leg[name]) if name in leg else known(None) for leg in legs)
        if (chosen := self.chosen.get(leg_key(self.node))) is not None:
            members = chosen.options
            for key in path:
                members = tuple(_find_member(member, key) for member in members)
            return known(*members)
        if path[0].lower() not in matrix.computed:
            return UNKNOWN
        lists = deeper.value_of(matrix.computed[path[0].lower()]).options
        if len(path) > 1 or not all(isinstance(option, list) for option in lists):
            return UNKNOWN
        items = [item for option in lists if isinstance(option, list) for item in option]
        return unite(item if isinstance(item, Values) else Values((item,)) for item in items)

    def _is_event_input(self, path: Path) -> bool:
        """Return whether a path in `github` is an input of `workflow_dispatch`, as in `github.event.inputs.NAME`."""
        return (
            len(path) == 3
            and (path[0].lower(), path[1].lower()) == ("event", "inputs")
            and all(event.name == "workflow_dispatch" for event in self.run.events)
        )

    def _dispatch_input(self, name: str) -> Values:
        return _find(self.chosen, name) or self.run.dispatch_input(name)

    def _input(self, name: str) -> Values:
        values = {} if self.call is None else self.call.values
        if name not in values:
            values[name] = self._evaluate_input(name)
        return values[name]

    def _evaluate_input(self, name: str) -> Values:
        source = self.input_source(name)
        if source is None:
            return self._dispatch_input(name)
        passed, outer, declared = source
        if passed is not None and self.call is not None:  # the inputs of an action are always texts
            return _as_text(outer.value_of(passed))
        if passed is not None:
            return _convert(outer.value_of(passed), declared)
        return known(None) if declared is None else _default_value(declared, outer)

    def input_source(self, name: str) -> tuple[Text | None, Lookup, Input | None] | None:
        """Return the text that sets an input, with its contexts and declaration. None for an input of `workflow_dispatch`."""
        if self.call is not None:
            return _find(self.call.inputs, name), self.call.outer, _find(self.call.declared, name)
        if self.node.caller is None:
            return None
        trigger = self.node.workflow.trigger("workflow_call")
        declared = _find(trigger.inputs, name) if trigger is not None else None
        return _find(self.node.caller.job.inputs, name), self._at_caller(self.node.caller), declared

    def _at_caller(self, caller: JobNode) -> Lookup:
        """Return the contexts of the job that calls the workflow. `env` is not available there."""
        return replace(self, node=caller, leg={}, env=(), call=None, step_prefix="", level=self.level + 1)

    def _variable(self, name: str) -> Values:
        source = self.find_source("env", name)
        return ANY_TEXT if source is None else _as_text(source[1].value_of(source[0]))  # None: set by an earlier step

    def value_of(self, text: Text) -> Values:
        """Return the values of a text. A text that consists of one expression keeps its type."""
        if "${{" not in text.text:
            literals = {"true": True, "false": False} if text.literal else {}
            return known(literals.get(text.text.lower(), text.text))
        if self.level > MAX_LEVELS:
            return UNKNOWN
        if parse_stored(text.text):
            self.run.budget.spend(1)
            return ANY_TEXT
        stripped = text.text.strip()
        expressions = find_expressions(stripped)
        if len(expressions) == 1 and expressions[0][:2] == (0, len(stripped)):
            try:
                return evaluate(parse(expressions[0][2]), self)
            except ExpressionError:
                return UNKNOWN
        return fill_values(text.text, self)

    def enter(self, run: RunContext) -> Lookup:
        """Return the same position in another run."""
        call = self.call and replace(self.call, outer=self.call.outer.enter(run), values={}, texts={})
        return replace(self, run=run, call=call)

    def descend(self, levels: int) -> Lookup:
        """Return the contexts for an expression that is nested `levels` deeper."""
        return replace(self, level=self.level + levels)

    def folder_of(self, step: Step) -> Text | None:
        """Return the working directory of a script. The default of the job does not apply in composite actions."""
        return step.folder or (self.node.job.folder if self.call is None else None)

    def fill(self, text: str) -> str:
        """Replace the expressions in a text: by their value if it is known, otherwise by an expression that has the same
        meaning in all workflows and actions of the run (`_globalize`)."""
        if "${{" not in text:
            return text
        if self.level <= MAX_LEVELS and (stored := parse_stored(text)):
            self.run.budget.spend(2)
            return f"${{{{ {stored[0]}.{self.secret_name(stored[1]) if stored[0] == 'secrets' else stored[1]} }}}}"
        text = fill(text, self)
        if "${{" not in text:
            return text
        if (operations := _measure_global_text(text)) is not None:
            self.run.budget.spend(operations)
            return text
        parts: list[str] = []
        filled: dict[str, str] = {}
        position = 0
        for start, end, body in find_expressions(text):
            if body not in filled:
                filled[body] = self._globalize(body, text[start:end])
            self.run.budget.spend(len(filled[body]) // _OPERATION_LENGTH)
            parts += [text[position:start], filled[body]]
            position = end
        return "".join([*parts, text[position:]])

    def fill_input(self, text: Text) -> str:
        """Replace the expressions in an input of an action, like `fill`. A text that is a single expression can get several
        lines, such as a list of tags."""
        values = self.value_of(text).options if text.text.strip().startswith("${{") else ()
        return values[0] if len(values) == 1 and isinstance(values[0], str) else self.fill(text.text)

    def list_output_texts(self, text: str) -> tuple[str, ...]:
        """Return the texts that a script can write to an output, if `text` is only a filled reference to it."""
        match = _STEP_OUTPUT.fullmatch(text.strip())
        return self.script_outputs.get(f"{match[1]}.{match[2]}", ()) if match is not None else ()

    def _globalize(self, body: str, written: str) -> str:
        """Return an expression without references to the inputs and variables of this workflow. The outputs of jobs and
        steps get their full IDs: `jobs.image/make.outputs.digest`."""
        if self.level <= MAX_LEVELS and (rewritten := rewrite_outputs(body.strip(), self)) is not None:
            return rewritten
        if self.level <= MAX_LEVELS and (index := _SECRET_INDEX.fullmatch(body.strip())):
            names = self.value_of(Text(f"${{{{ {index[1]} }}}}", self.node.job.at)).texts or ()
            body = f"secrets.{names[0]}" if len(names) == 1 else body
        if self.level > MAX_LEVELS or not PATH.fullmatch(body.strip()):
            return written
        context, *rest = body.strip().split(".")
        context = context.lower()
        needs = (need.text.lower() for need in self.node.job.needs)  # the outputs of other jobs are empty
        if context == "needs" and len(rest) == 3 and rest[0].lower() in needs:
            return f"${{{{ jobs.{self.prefix}{'.'.join(rest)} }}}}"
        if context == "steps" and len(rest) == 3:
            texts = self.script_outputs.get(f"{self.step_prefix}{rest[0]}.{rest[2]}", ())
            return texts[0] if len(texts) == 1 else f"${{{{ steps.{self.step_prefix}{'.'.join(rest)} }}}}"
        if context == "inputs" and len(rest) == 1:
            source = self.input_source(rest[0])
            if source is not None and source[0] is not None:
                filled, key = {} if self.call is None else self.call.texts, (rest[0], self.level)
                if key not in filled:
                    filled[key] = replace(source[1], level=self.level + 1).fill(source[0].text)
                return filled[key]
        if context == "env" and len(rest) == 1 and (variable := self.find_source("env", rest[0])) is not None:
            return variable[1].fill(variable[0].text)
        if context == "matrix" and ".".join(rest) in self.leg:
            return self.leg[".".join(rest)].text
        if context == "secrets" and len(rest) == 1:
            return f"${{{{ secrets.{self.secret_name(rest[0])} }}}}"
        return written

    def find_source(self, context: str, name: str) -> tuple[Text, Lookup] | None:
        """Return the text that sets a member of `env`, `inputs` or `secrets`, with its contexts. None if there is none."""
        if context == "env":
            for depth, layer in enumerate(self.env):
                if name in layer:
                    return layer[name], replace(self, env=self.env[depth + 1 :], level=self.level + 1)
            return None
        if context == "inputs":
            source = self.input_source(name)
            return None if source is None or source[0] is None else (source[0], source[1])
        caller = self.node.caller
        if caller is None:
            return None
        inherited = Text(f"${{{{ secrets.{name} }}}}", caller.job.at) if caller.job.inherits_secrets else None
        passed = inherited or _find(caller.job.secrets, name)
        return None if passed is None else (passed, self._at_caller(caller))

    def secret_name(self, name: str) -> str:
        """Return the name of a secret in the repository. A called workflow can have another name for it."""
        caller = self.node.caller
        if caller is None or caller.job.inherits_secrets:
            return name
        passed = _find(caller.job.secrets, name)
        match = re.fullmatch(r"\s*\$\{\{\s*secrets\.([\w-]+)\s*\}\}\s*", passed.text) if passed is not None else None
        return self._at_caller(caller).secret_name(match[1]) if match is not None else name


@cache_by_text
def _measure_global_text(text: str) -> int | None:
    """Return the operations for a text whose expressions have the same meaning in the whole run, None for other texts."""
    expressions = find_expressions(text)
    is_global = all(_GLOBAL.fullmatch(body) for _, _, body in expressions)
    return sum((end - start) // _OPERATION_LENGTH for start, end, _ in expressions) if is_global else None


def _find[T](items: Mapping[str, T], name: str) -> T | None:
    """Return an item by its name, without regard to upper and lower case."""
    if name in items:
        return items[name]
    name = name.lower()
    for key, item in items.items():
        if key.lower() == name:
            return item
    return None


def _find_member(value: Value, name: str) -> Value:
    """Return a member of a JSON object. A missing one is unknown, because the matrix can also contain literal keys."""
    member = _find(value, name) if isinstance(value, dict) else None
    return UNKNOWN.options[0] if member is None or isinstance(member, Values) else member


def _default_value(declared: Input, outer: Lookup) -> Values:
    """Return the default of an input; without one, the empty value of its type. `outer`: the contexts of the caller."""
    if declared.default is None:
        return known({"boolean": False, "number": 0.0}.get(declared.type, ""))
    if "${{" not in declared.default.text:
        return _convert(known(declared.default.text), declared)
    if "inputs." in declared.default.text:  # these are not the inputs of the caller
        return UNKNOWN
    return _convert(outer.descend(1).value_of(declared.default), declared)


def _as_text(values: Values) -> Values:
    """Return values with `true` and `false` as text, as variables and the inputs of actions contain them."""
    return Values(tuple(str(option).lower() if isinstance(option, bool) else option for option in values.options))


def _convert(values: Values, declared: Input | None) -> Values:
    """Convert the texts `true` and `false` for a boolean input."""
    if declared is None or declared.type != "boolean":
        return values
    booleans = {"true": True, "false": False}
    return Values(
        tuple(booleans.get(option, option) if isinstance(option, str) else option for option in values.options)
    )
