"""Keep only the runs that select an environment, so that the steps of a job are evaluated for the same ref and payload."""

import re
from collections.abc import Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.events.events import MAX_CASES, Event
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.lookup import Lookup, RunContext
from auditor.readers.github_expressions import Prefix, Value, known
from auditor.readers.github_expressions.evaluate import apply_test
from auditor.readers.github_expressions.values import ANYTHING, EITHER

_TEST = re.compile(r"(?i)(?:\b(contains|endsWith|startsWith)\(\s*)?\bgithub\.([\w.]+)(?:\s*(,|[=!]=)\s*'([^'\n]+)')?")
_DIVISIBLE = re.compile(
    r"(?:base_|head_)?ref|ref_name|ref_type|event\.(?:action|ref|pull_request\.(?:base|head)\.ref"
    r"|release\.(?:name|prerelease|tag_name|target_commitish)|workflow_run\.(?:event|head_branch))"
)
"""The members of `github` that select environments."""
_REF = ("ref",)


class _Test(Struct, frozen=True):
    """A member of `github` that an expression reads."""

    path: tuple[str, ...]
    name: str
    """`==` or a function, "" if the value is not compared with a text."""
    text: str


def list_run_cases(lookup: Lookup, steps: Sequence[Step] = ()) -> list[Event]:
    """Divide the events of a job by the values that its environment, or the conditions of some steps, can depend on.
    Return [] if nothing is divided."""
    texts = [*_list_texts(lookup.node), *(step.condition.text for step in steps if step.condition is not None)]
    texts += [text.text for layer in lookup.env for text in layer.values()] if steps else []
    tests = dict.fromkeys(test for text in texts for test in _list_tests(text))
    divided = list[Event]()
    for event in lookup.run.events:
        cases = list(event.cases) or [event]
        for test in sorted(tests, key=lambda test: test.path != _REF):  # the name and type follow from the ref
            parts = [part for case in cases for part in _divide_event(case, test, lookup.run)]
            cases = parts if len(parts) <= MAX_CASES else cases
        divided += cases
    return divided if len(divided) > len(lookup.run.events) else []


def _list_texts(start: JobNode) -> Iterator[str]:
    """Yield the environment of a job, and the inputs, matrices and conditions of the job and its callers."""
    for job in (node.job for node in start.chain):
        legs = (*job.matrix.legs, job.matrix.computed) if job.matrix is not None else ()
        texts = [job.environment and job.environment.name, *job.inputs.values(), job.condition]
        yield from (text.text for text in (*texts, *(each for leg in legs for each in leg.values())) if text)


def _list_tests(text: str) -> Iterator[_Test]:
    for function, path, operator, other in _TEST.findall(text) if "github." in text else ():
        if _DIVISIBLE.fullmatch(path.lower()):
            name = function.lower() if operator == "," else "==" if operator else ""
            yield _Test(tuple(path.lower().split(".")), name, other)


def _divide_event(event: Event, test: _Test, run: RunContext) -> list[Event]:
    """Return the parts of an event in which a test has a single result."""
    if test.path != _REF and test.path[-1] in {"ref_name", "ref_type"} and len(event.refs.options) > 1:
        refs = (replace(event, refs=known(ref)) for ref in event.refs.options)
        return [part for each in refs for part in _divide_event(each, test, run)]
    path = _REF if test.path == ("event", "ref") and event.name == "push" else test.path
    values = [part for each in run.select(event).github(path).options for part in _divide_value(each, test)]
    return [_assume(event, path, value) for value in values] if len(values) > 1 else [event]


def _divide_value(value: Value, test: _Test) -> list[Value]:
    """Return the texts that pass a test, and those that fail it."""
    text = Prefix("") if value == ANYTHING else value
    if not (test.name and isinstance(text, Prefix)) or apply_test(test.name, (text,), (test.text,)) != EITHER:
        return [value]
    passes, fails = (replace(text, tests=(*text.tests, (test.name, test.text.lower(), each))) for each in (True, False))
    exact: dict[str, Value] = {"==": test.text, "startswith": replace(text, text=test.text)}
    is_lowercase = test.text == test.text.lower()  # expressions ignore case but scripts do not, so `Main` can be `main`
    return [exact.get(test.name, passes) if is_lowercase else passes, fails]


def _assume(event: Event, path: tuple[str, ...], value: Value) -> Event:
    """Return the runs of an event in which a member of `github` has a value."""
    if path == _REF:
        return replace(event, refs=known(value))
    ref = event.refs.options[0]
    if path == ("ref_name",) and isinstance(value, str) and isinstance(ref, Prefix) and ref.text.count("/") > 1:
        event = replace(event, refs=known("/".join([*ref.text.split("/")[:2], value])))
    return replace(event, values={**event.values, path: known(value)})
