"""Decide whether the edit of a workflow can affect a job whose effects are unknown."""

from contextlib import suppress

from auditor.compare.check.changed_files import read_file
from auditor.compare.check.renames import Moves
from auditor.readers.text.yaml import Node, TextError, parse


def may_affect_job(moves: Moves, path: str, line: int) -> bool:
    """Return whether a change edits the job at this line, a job that it waits for, or the settings of its workflow. A
    new version of an action counts only for the step at this line."""
    with suppress(TextError):
        old, new = (parse(read_file(tree, path) or b"") for tree in (moves.old, moves.new))
        if len(old) == len(new) == 1 and (name := _find_job(new[0], line)):
            started = [step for step in new[0].children("jobs", name, "steps") if step.line <= line]
            action = _name_action(started[-1]) if started else None
            return _list_inputs(old[0], name, action) != _list_inputs(new[0], name, action)
    return True


def _find_job(workflow: Node, line: int) -> str:
    """Return the key of the last job that starts at or before a line, or "" if there is none."""
    jobs = workflow.get("jobs")
    return next((name for name, (start, _) in reversed(jobs.keys.items()) if start <= line), "") if jobs else ""


def _list_inputs(workflow: Node, job: str, action: str | None) -> list[object]:
    """Return the values that a job depends on. `action`: the only action whose version counts, None if all do."""
    names = [job]
    for name in names:  # grows
        needs = workflow.texts_at("jobs", name, "needs") or [workflow.text_at("jobs", name, "needs")]
        names += [each for each in needs if each and each not in names]
    inputs: list[object] = [_read_except(workflow, "jobs")]
    for name in names:
        inputs.append(_read_except(workflow.get("jobs", name), "steps"))
        for step in workflow.children("jobs", name, "steps"):
            used = _name_action(step)
            inputs.append((step.text_at("uses") if action in {None, used} else used, _read_except(step, "uses")))
    return inputs


def _name_action(step: Node) -> str:
    return step.text_at("uses").partition("@")[0]


def _read_except(node: Node | None, omitted: str) -> dict[str, object]:
    return {key: value.plain() for key, value in node.pairs() if key != omitted} if node else {}
