"""Find scans that a setting turns off, and images that are published although a scan or signature has failed."""

import re
from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from itertools import pairwise

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.steps.context import Actions
from auditor.analysis.vocabulary.purposes import names_reporting_job
from auditor.collectors.github_actions.jobs.outcomes import JobGraph
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.conditions import FAILED, SUCCEEDED, can_be_skipped, is_possible
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.place import At
from auditor.readers.github_expressions import Values, known
from auditor.readers.github_expressions.values import ANYTHING
from auditor.readers.text.located import Text

_COMPARISONS = 50
"""Comparisons of two steps that count as one operation, because they evaluate no expression."""
_SWITCH = re.compile(
    r"(?<![\w.])(?:(?:vars|env|(?:github\.event\.)?inputs)\.[\w-]+|github\.event\.head_commit\.message)"
)
_LITERAL = re.compile(r"'([^']*)'")


class _Effects(Struct):
    """The locations of the scans, signatures and attestations of a step, and the positions of its other actions."""

    position: int
    step: Step
    lookup: Lookup
    scans: set[At]
    proofs: set[At]
    publishes: range
    delivers: bool


def mark_bypassed_steps(
    steps: Sequence[tuple[Step, Lookup]], counts: Sequence[Mapping[str, int]], actions: Actions
) -> None:
    """Mark the scans that do not protect later steps. `counts`: the numbers of actions before each step and at the end."""
    effects: list[_Effects] = []
    for (step, lookup), (start, end) in zip(steps, pairwise(counts), strict=True):
        scans, signs, attests = (
            {each.at for each in getattr(actions, name)[start[name] : end[name]]}
            for name in ("scans", "signs", "attests")
        )
        publishes = range(start["publishes"], end["publishes"])
        touches = actions.touches[start["touches"] : end["touches"]]
        delivers = bool(publishes) or any(touch.verb != "observe" for touch in touches)
        effects.append(_Effects(len(effects), step, lookup, scans, scans | signs | attests, publishes, delivers))
    job, reasons = _Steps(effects), dict[At, str]()
    for own in (each for each in effects if each.proofs):
        if own.scans and (switch := job.find_switch(own)):
            reasons |= {at: f"`{switch}` can skip the step" for at in own.scans if at not in reasons}
        for later in job.list_after_failure(own):
            # A step that runs only after a failure rolls back or keeps the image for an analysis.
            is_regular = is_possible(later.step.condition, later.lookup, SUCCEEDED)
            for index in later.publishes:
                image = actions.publishes[index]
                for at in own.scans.intersection(image.follows) if is_regular else ():
                    reasons.setdefault(at, "a later step publishes the image even if the scan fails")
                actions.publishes[index] = replace(image, follows=[at for at in image.follows if at not in own.proofs])
    _mark_scans(actions, counts[0], reasons)


def mark_bypassed_job(actions: Actions, counts: Mapping[str, int], lookup: Lookup, graph: JobGraph) -> None:
    """Mark the scans of a job that a setting can skip, unless the setting also skips what the scans protect."""
    node = lookup.node
    settings = _list_skipping_settings(node.job.condition, lookup) if graph.can_be_skipped(node) else []
    if not settings:
        return
    names = [name for name, _ in settings]
    if later := [name for name, other in graph.nodes.items() if node.id in other.needs]:
        is_exposed = any(graph.stops(node.id, name) and not graph.is_required(node.id, name) for name in later)
    else:  # GitHub accepts a skipped job as a required check
        names = [name for name in names if name.startswith("vars.")]
        is_exposed = node.caller is None and not (actions.publishes or actions.touches)
    if names and is_exposed:
        _mark_scans(actions, counts, {scan.at: f"`{names[0]}` can skip the job" for scan in actions.scans})


class _Steps:
    """The steps of a job or composite action. A scan is compared only with those that can change its result."""

    def __init__(self, effects: Sequence[_Effects]) -> None:
        self._delivering = [each for each in effects if each.delivers]
        self._scanning = [(each.step.condition, each.lookup) for each in effects if each.scans and each.step.condition]
        self._replaced: dict[tuple[str, str | bool], bool] = {}
        self._positions = {each.step.id: each.position for each in effects}
        self._continuing = [each for each in effects if (each.publishes or each.step.id) and _may_continue(each.step)]
        while self._continuing and not self._continuing[-1].publishes:
            self._continuing.pop()

    def find_switch(self, scan: _Effects) -> str:
        """Return a setting that skips a scan, but not what the scan protects. Return "" if there is none."""
        lookup, node = scan.lookup, scan.lookup.node
        if not can_be_skipped(scan.step, lookup):
            return ""
        jobs = node.workflow.jobs
        lookup.run.budget.spend((len(self._delivering) + len(self._scanning)) // _COMPARISONS)
        needed = {need.text for job in jobs.values() for need in job.needs}
        others = (job for name, job in jobs.items() if name in needed or not names_reporting_job(name))
        later = [job for job in others if any(jobs.get(need.text) is node.job for need in job.needs)]
        delivering = [each.step for each in self._delivering]
        following = [each.step for each in self._delivering if each.position > scan.position]
        conditions = [*(step.condition for step in following or delivering), *(job.condition for job in later)]
        protected = {each.text if each else "": each for each in conditions}.values()
        for name, value in _list_skipping_settings(scan.step.condition, lookup):
            is_replaced = self._is_replaced(name, value)
            selects_push = any(name in step.inputs["push"].text for step in delivering if "push" in step.inputs)
            is_exposed = (
                any(_runs_with(each, lookup, name, value) for each in protected) if protected else "inputs." not in name
            )
            if is_exposed and not (is_replaced or selects_push) and _runs_with(node.job.condition, lookup, name, value):
                return name
        return ""

    def _is_replaced(self, name: str, value: str | bool) -> bool:
        """Return whether a value of a setting selects a scan."""
        if (name, value) not in self._replaced:
            self._replaced[name, value] = any(
                _runs_with(condition, lookup, name, value)
                for condition, lookup in self._scanning
                if name in condition.text
            )
        return self._replaced[name, value]

    def list_after_failure(self, failed: _Effects) -> Iterator[_Effects]:
        """Yield the later steps that can publish an image after a step has failed."""
        started = set[str]()

        def read(later: _Effects, path: tuple[str, ...]) -> Values:
            match path:
                case ("job", "status"):
                    return known("failure")
                case ("steps", failed.step.id, "outcome" | "conclusion"):
                    return known("failure")
                case ("steps", name, "outcome" | "conclusion") | ("steps", name, "outputs", _):
                    if name not in started and failed.position < self._positions.get(name, 0) < later.position:
                        return known("" if path[2] == "outputs" else "skipped")
            return later.lookup(path)

        failed.lookup.run.budget.spend(len(self._continuing))
        for later in (each for each in self._continuing if each.position > failed.position):
            if is_possible(later.step.condition, partial(read, later), FAILED):
                started.add(later.step.id)
                if later.publishes:
                    yield later


def _may_continue(step: Step) -> bool:
    """Return whether a step can run in a failed job, for any values in its condition."""
    return step.condition is not None and is_possible(step.condition, lambda _: known(ANYTHING), FAILED)


def _list_skipping_settings(condition: Text | None, lookup: Lookup) -> list[tuple[str, str | bool]]:
    """Return the settings that people can choose outside of the files, with the values that make a condition false."""
    text = condition.text if condition is not None else ""
    values: list[str | bool] = ["", True, False, *dict.fromkeys(_LITERAL.findall(text))]
    return [
        (name, value)
        for name in dict.fromkeys(_SWITCH.findall(text))
        if _is_open(name, lookup)
        for value in values
        if not _runs_with(condition, lookup, name, value)
    ]


def _is_open(name: str, lookup: Lookup) -> bool:
    """Return whether a setting has no fixed value. An environment variable must be a copy of such a setting."""
    path = tuple(name.split("."))
    if path[0] == "env" and not any(_SWITCH.search(layer[path[1]].text) for layer in lookup.env if path[1] in layer):
        return False
    options = lookup(path).options
    return len(options) != 1 or not isinstance(options[0], str | int | float | None)


def _runs_with(condition: Text | None, lookup: Lookup, name: str, value: str | bool) -> bool:
    """Return whether a condition can be true for one value of a setting."""

    def read(path: tuple[str, ...]) -> Values:
        return known(value) if ".".join(path).lower() == name.lower() else lookup(path)

    if condition is None:
        return True
    lookup.run.budget.spend(1 + len(condition.text) // 20)
    return is_possible(condition, read, SUCCEEDED)


def _mark_scans(actions: Actions, counts: Mapping[str, int], reasons: Mapping[At, str]) -> None:
    actions.scans[counts["scans"] :] = [
        replace(scan, fails=False, why=reasons[scan.at], cause="bypassed")
        if scan.fails and scan.at in reasons
        else scan
        for scan in actions.scans[counts["scans"] :]
    ]
