"""Find outputs that contain the commit whenever another output has the value that a later job requires."""

from collections.abc import Iterator, Mapping
from itertools import permutations

from msgspec.structs import replace

from auditor.analysis.steps.context import Actions, JobContext
from auditor.analysis.steps.images.tags import tag_kind
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.values.certain_values import OUTPUTS
from auditor.collectors.github_actions.values.conditions import parse_if
from auditor.readers.github_expressions.parse import Access, Comparison, Expression, Literal, Logical
from auditor.readers.shell.state import State

MAX_WRITES = 40


def list_commit_cases(state: State, context: JobContext) -> Iterator[tuple[str, str, str]]:
    """Yield `Actions.commit_cases` of a script. Each of its branches must write both outputs or neither."""
    writers = [command for command in state.commands if OUTPUTS in command.writes]
    if len(writers) > MAX_WRITES or context.actions.storage.ran_unknown_program:
        return
    values, branches = dict[str, list[str]](), dict[str, list[object]]()
    for command in writers:
        name, _, value = command.words[-1].partition("=")
        if command.words[:-1] != ["echo"] or not name.replace("-", "_").isidentifier() or "\n" in value:
            return
        values.setdefault(name, []).append(value)
        branches.setdefault(name, []).append(command.guards)
    for tag, flag in permutations(values, 2):
        if branches[tag] == branches[flag] and set(values[flag]) == {"true", "false"}:
            pairs = zip(values[tag], values[flag], strict=True)
            others = {value for text, value in pairs if "||" in text or tag_kind(text, context) != "commit"}
            yield from ((tag, flag, value) for value in {"true", "false"} - others)


def pass_commit_cases(outputs: Mapping[str, str], context: JobContext) -> Iterator[tuple[str, str, str]]:
    """Yield `Actions.commit_cases` of a job that passes both outputs on unchanged."""
    names = {
        (each.job, each.name): name
        for name, text in outputs.items()
        for each in context.references(text)
        if each.text == text and each.job in context.earlier_jobs
    }
    for (owner, output), name in names.items():
        for tag, flag, value in context.earlier_jobs[owner].commit_cases:
            if tag == output and (owner, flag) in names:
                yield name, names[owner, flag], value


def select_commits(node: JobNode, pipeline: str, earlier: dict[str, Actions]) -> None:
    """Mark the outputs in `earlier` that contain the commit if the conditions of a job and its callers are true."""
    for job in reversed(node.chain):
        condition = parse_if(job.job.condition)
        for need, flag, value in _list_required(condition.expression) if condition is not None else ():
            key = f"{pipeline}/{job.id.removesuffix(job.job.id)}{need}"
            for tag, *case in earlier[key].commit_cases if key in earlier else ():
                if case == [flag, value]:
                    earlier[key] = replace(earlier[key], tag_kinds={**earlier[key].tag_kinds, tag: "commit"})
                    earlier[key].tag_values = {**earlier[key].tag_values, tag: ()}  # they include other branches


def _list_required(expression: Expression) -> Iterator[tuple[str, str, str]]:
    """Yield the job, name and value of each output without which a condition is false."""
    match expression:
        case Logical("&&", operands):
            for operand in operands:
                yield from _list_required(operand)
        case Comparison("==", Access("needs", (str(need), "outputs", str(name))), Literal(str(value))):
            yield need, name, value
