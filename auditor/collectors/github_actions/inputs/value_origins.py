"""Determine the origins of a text with expressions: inputs of the run, variables, and fields of the event.

`trace` follows `env`, the matrix, the inputs of actions and called workflows, and functions. `value_inputs` records
the outputs of steps and jobs and the variables in GITHUB_ENV in `Lookup.traced`.
"""

import re
from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.steps.scripts.traced_values import (
    EMPTY,
    OTHER,
    Traced,
    ValueOrigin,
    blend,
    chosen,
    derive,
    either,
    has_data,
    join,
    own_ref,
    plain,
)
from auditor.analysis.vocabulary.unknown_inputs import explain_input
from auditor.collectors.github_actions.inputs.event_origins import is_about_request, trace_field
from auditor.collectors.github_actions.values.lookup import MAX_LEVELS, Lookup, Path, RunContext
from auditor.model.place import At
from auditor.readers.github_expressions import Expression, ExpressionError, evaluate, find_expressions, parse
from auditor.readers.github_expressions.parse import Access, Call, Literal, Logical
from auditor.readers.text.located import Text
from auditor.words import clip

MAX_STEPS = 2000
"""Expressions that are followed for one text. Inputs that repeat each other multiply them."""
ANY_NAME = "*"
"""Stands for the outputs or variables whose names a step does not show."""
TEMPORARY = "/runner/temp"
"""Stands for the temporary folder of the runner."""
_PLACEHOLDER = re.compile(r"\{(\d{1,3})\}")
_WORD = re.compile(
    r"(?i)(?:^|[._-]|(?-i:[a-z](?=[A-Z])))(?:digest|id|imageid|number|sha|count|token|login|url|outcome|conclusion)$"
)
_OF_REQUEST = re.compile(r"(?i)(?:head|pr)[_-]?(?:ref|sha|branch)|(?:comment[_-])?body|title|\w+_files")


def trace(text: Text, lookup: Lookup, run: RunContext | None = None) -> Traced:
    """Return the values of a text for all events of the job. `run`: the runs that decide `&&` and `||`."""
    if "${{" not in text.text:
        return plain(text.text)
    events = lookup.run.events
    singles = [lookup] if len(events) == 1 else [replace(lookup, run=lookup.run.select(event)) for event in events]
    value = either([_Tracer(run).trace_text(text, single) for single in singles])
    if not (value.origins and (checked := lookup.traced.get(f"{lookup.node.id}#checked"))):
        return value
    origins = (replace(origin, form="word") if origin.name in checked else origin for origin in value.origins)
    return Traced(value.texts, tuple(origins))


class _Tracer:
    """Follows expressions for one event."""

    def __init__(self, run: RunContext | None) -> None:
        self._steps, self._run = 0, run

    def trace_text(self, text: Text, lookup: Lookup) -> Traced:
        parts: list[Traced] = []
        position = 0
        for start, end, body in find_expressions(text.text):
            self._steps += 1
            if lookup.level > MAX_LEVELS or self._steps > MAX_STEPS:
                return chosen(ValueOrigin(clip(body.strip()), "unknown", explain_input("levels"), text.at))
            try:
                value = self._trace(parse(body), lookup, text.at)
                if end - start == len(text.text):
                    return value
                parts += [plain(text.text[position:start]), value]
            except ExpressionError:
                parts.append(OTHER)
            position = end
        return join(part for part in [*parts, plain(text.text[position:])] if part != EMPTY)

    def _trace(self, expression: Expression, lookup: Lookup, at: At) -> Traced:
        if isinstance(expression, Logical):
            return either(self._list_operands(expression, lookup, at))
        if isinstance(expression, Access):
            keys = tuple(_name_key(key, lookup) for key in expression.keys)
            if isinstance(expression.root, str):
                return self._trace_path(expression.root.lower(), keys, lookup, at)
            value = self._trace(expression.root, lookup, at)
            if value.origins:
                return _limit_field(derive([value]), "".join(keys[-1:]))
        elif isinstance(expression, Call) and expression.name in {"case", "format", "fromjson", "join", "tojson"}:
            arguments = expression.arguments
            arguments = (*arguments[1::2], arguments[-1]) if expression.name == "case" else arguments
            values = [self._trace(argument, lookup, at) for argument in arguments]
            if expression.name == "case":
                return either(values)
            if expression.name == "format" and isinstance(arguments[0], Literal):
                parts = enumerate(_PLACEHOLDER.split(values[0].text))
                return join(either(values[int(part) + 1 :][:1]) if index % 2 else plain(part) for index, part in parts)
            if any(value.origins for value in values):
                return derive(values)
            if expression.name in {"fromjson", "tojson"} and any(map(has_data, values)):
                return blend(values)
        return Traced(tuple(evaluate(expression, lookup).texts or OTHER.texts))

    def _list_operands(self, expression: Logical, lookup: Lookup, at: At) -> Iterator[Traced]:
        """Yield the operands that can be the result. `&&` returns an earlier operand only if it is empty or false."""
        is_or = expression.operator == "||"
        for operand in expression.operands[:-1]:
            values = evaluate(operand, lookup.enter(self._run) if self._run else lookup)
            if is_or and values.can_be(True):
                value = self._trace(operand, lookup, at)
                yield Traced(tuple(filter(None, value.texts)) or ("",), value.origins)
                if not values.can_be(False) or all(text.startswith("${{ own:") for text in value.texts):
                    return
            elif not is_or and not values.can_be(True):
                return
        yield self._trace(expression.operands[-1], lookup, at)

    def _trace_path(self, context: str, path: Path, lookup: Lookup, at: At) -> Traced:
        name = path[0] if path else ANY_NAME
        if context == "github":
            lower = tuple(part.lower() for part in path[:2])
            if lower == ("event", "inputs"):
                return _trace_dispatch_input("".join(path[2:3]) or ANY_NAME, lookup, at)
            if lower in {(), ("event",)}:
                return derive([trace_field(path, lookup, at), _trace_dispatch_input(ANY_NAME, lookup, at)])
            if lower[0] != "action_path":
                return trace_field(path, lookup, at)
        elif context == "vars":
            return chosen(ValueOrigin(f"vars.{name}", "variable", name, at, fixed=False))
        elif context == "secrets" and name.isidentifier() and name.upper() != "GITHUB_TOKEN":
            caller = lookup.node.caller
            for key, text in caller.job.secrets.items() if caller is not None else ():
                if caller is not None and key.lower() == name.lower():
                    return self.trace_text(text, replace(lookup, node=caller, level=lookup.level + 1))
            return plain(f"${{SECRET__{name.upper()}}}")
        elif context == "inputs":
            return self._trace_input(name, lookup, at)
        elif context == "env":
            written = lookup.traced.get(f"{lookup.node.id}#env", {})
            names = {key for layer in (*lookup.env, written) for key in layer} if name == ANY_NAME else {name}
            return either(self._trace_variable(key, lookup) for key in sorted(names))
        elif context == "matrix":
            return self._trace_matrix(path, lookup)
        elif context in {"steps", "needs", "jobs"} and path[1:2] in {(), ("outputs",)}:
            return _trace_output(context, name, "".join(path[2:3]) or ANY_NAME, lookup, at)
        elif (context, name) == ("runner", "temp"):
            return plain(TEMPORARY)
        elif context == "job" and name in {"workflow_sha", "workflow_ref", "workflow_repository"}:
            return EMPTY  # the called workflow is an input of its own
        return Traced(tuple(lookup((context, *path)).texts or OTHER.texts))

    def _trace_variable(self, name: str, lookup: Lookup) -> Traced:
        written = lookup.traced.get(f"{lookup.node.id}#env", {})
        source = lookup.find_source("env", name)
        values = [self.trace_text(*source)] if source is not None else []
        if source is None or len(lookup.env) < 3 or name not in lookup.env[0]:  # `env` of the step counts first
            values += [written[name]] if name in written else []
        if not values and lookup.call is not None:
            return self._trace_variable(name, lookup.call.outer)
        return either(values) if values else written.get(ANY_NAME, OTHER)

    def _trace_input(self, name: str, lookup: Lookup, at: At) -> Traced:
        caller = lookup.node.caller
        passed = lookup.call.inputs if lookup.call is not None else caller.job.inputs if caller is not None else None
        if passed is None:
            return _trace_dispatch_input(name, lookup, at)
        if name == ANY_NAME:
            return derive(self._trace_input(key, lookup, at) for key in passed if key != ANY_NAME)
        source = lookup.input_source(name)
        text, outer, declared = source or (None, lookup, None)
        text = text or (declared.default if declared is not None else None)
        if text is None:
            return EMPTY
        value = self.trace_text(text, replace(outer, run=lookup.run, level=lookup.level + 1))
        return value.limit("word") if declared is not None and declared.type in {"boolean", "number"} else value

    def _trace_matrix(self, path: Path, lookup: Lookup) -> Traced:
        matrix, name = lookup.node.job.matrix, ".".join(path).lower()
        if matrix is None:
            return EMPTY
        legs = [lookup.leg] if lookup.leg else matrix.legs
        texts = [
            text
            for leg in legs
            for key, text in leg.items()
            if not name or f"{name}.".startswith(f"{key.lower()}.") or key.lower().startswith(f"{name}.")
        ]
        if legs:
            return either(self.trace_text(text, lookup.descend(1)) for text in texts)
        starts = (f"{name.partition('.')[0]}:", "include:", ":") if name else ("",)
        texts = [text for key, text in matrix.computed.items() if key.startswith(starts)]
        value = derive(self.trace_text(text, lookup.descend(1)) for text in texts)
        return value if value.origins or not path else Traced(tuple(lookup(("matrix", *path)).texts or OTHER.texts))


def _name_key(key: str | Expression | None, lookup: Lookup) -> str:
    if isinstance(key, str) or key is None:
        return key or ANY_NAME
    texts = evaluate(key, lookup).texts or ()
    return texts[0] if len(texts) == 1 else ANY_NAME


def _trace_dispatch_input(name: str, lookup: Lookup, at: At) -> Traced:
    event, values = lookup.run.events[0], list[Traced]()
    if event.name != "workflow_dispatch":
        return own_ref() if event.name == "workflow_call" else EMPTY  # it is evaluated with each of its callers
    for key, declared in event.trigger.inputs.items():
        if name.lower() not in {key.lower(), ANY_NAME}:
            continue
        if declared.type in {"boolean", "choice"}:
            values.append(Traced(tuple((lookup.chosen.get(key) or lookup.run.dispatch_input(key)).texts or ("",))))
        else:
            is_word = declared.type in {"environment", "number"}
            values.append(
                chosen(ValueOrigin(f"inputs.{key}", "starter", event.name, at, "word" if is_word else "lines"))
            )
    return either(values)


def _trace_output(context: str, owner: str, name: str, lookup: Lookup, at: At) -> Traced:
    """Return an output of a step or job, or all of them for ANY_NAME."""
    start = f"{lookup.node.id}#steps.{lookup.step_prefix}" if context == "steps" else f"outputs#{lookup.prefix}"
    event = lookup.run.events[0]
    keys = [key for key in lookup.traced if key.startswith(start)] if owner == ANY_NAME else [start + owner.lower()]
    tables = [lookup.traced.get(key, {}) for key in keys]
    if ANY_NAME in {owner, name}:
        return derive(value for table in tables for key, value in table.items() if name.lower() in {key, ANY_NAME})
    if name.lower() in tables[0]:
        return tables[0][name.lower()]
    value = tables[0].get(ANY_NAME, OTHER)
    if context == "steps" and is_about_request(event) and _OF_REQUEST.fullmatch(name):
        value = chosen(ValueOrigin(f"steps.{owner}.outputs.{name}", "event", event.name, at, "line", fixed=False))
    return _limit_field(value, name)


def _limit_field(value: Traced, name: str) -> Traced:
    """Return a field of a response or an output of an action. Its name can show that it is a number or ID."""
    is_written = any(
        o.origin != "unknown" and o.name.startswith(("github.", "inputs.", "vars.")) for o in value.origins
    )
    return value.limit("word") if not is_written and _WORD.search(name) else value
