"""Determine which jobs and steps run for a person without write access, by evaluating their conditions."""

import re
from collections.abc import Iterable, Iterator

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.steps.inputs.checked_out_code import OutsiderRuns
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.events.events import Event
from auditor.collectors.github_actions.events.pipelines import Pipeline
from auditor.collectors.github_actions.inputs.event_origins import lacks_request_runs
from auditor.collectors.github_actions.inputs.outsider_context import Outsider
from auditor.collectors.github_actions.jobs.legs import environment_names
from auditor.collectors.github_actions.jobs.outcomes import JobGraph, Simulation
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.conditions import (
    can_be_skipped,
    may_run,
    reacts_to_failure,
)
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.readers.github_expressions import known

_ACTIVITIES = frozenset(
    {"closed", "converted_to_draft", "created", "edited", "opened", "ready_for_review", "reopened", "synchronize"}
)
"""The activity types that the author of a pull request, issue or discussion can cause."""
_LOGIN_PART = re.compile(r"(?i)(?:contains|sWith)\(\s*[\w.]*(?:actor|login)\s*,\s*'([\w-]+)'")
_LOGIN_LIST = re.compile(r"(?i)contains\(\s*'\W*\w([\w-]+)[^']*'\s*,\s*[\w.]*(?:actor|login)\s*\)")
_FAILS = re.compile(r"""(?:\s*(?:echo|gh|printf|#).*\n)*\s*(?:exit [1-9]\d*|core\.setFailed\(.*\);?)\s*""")
_DECIDES = re.compile(r"\bexit\b|setFailed|\bthrow\b|GITHUB_ENV")
_CHECKS_PERSON = re.compile(r"(?i)author_?association|collaborator|membership|/members\b|(?:actor|login)\W{0,6}[!=]=")
_CHECKS_CODE = re.compile(
    r"(?i)repo\.fork|isCrossRepository|full_name\W{0,6}[!=]=|(?:pushed|committed|updated)_?(?:at|date)|committer\.date"
)
_HEAD = r"headRefOid|head[._-]?(?:sha|commit)|outputs\.\w*sha\b|rev-parse (?:--short )?HEAD"
_HOLDS_HEAD = re.compile(rf"(?im)^\W*(?:const |let |local |export )?(\w+) ?=.*(?:{_HEAD})")
_COMPARES = re.compile(
    r"""(?i)(?:[!=]=|\[ .* =|\btest .* =|\b(?:contains|includes|startsWith|endsWith)\(|\bgrep -q\w*)"""
    r"""(?!=| *(?:null|undefined|true|false|\d|'[^$']*'|"[^$"]*"))|\bcase .* in\b"""
)
_CHECKING_ACTION = re.compile(r"(?i)permission|member|authoriz|access|-teams?\b|command|branch-deploy")
_CHECKING_FILE = re.compile(r"(?i)(?:permission|member|authoriz)[\w-]{0,40}\.(?:[cm]?js|py|sh|ts)\b")
_LOADS_MODULE = re.compile(r"""\b(?:require|import)\(\s*['"`](?:\$\{|\.)""")


class Visit(Struct):
    """One kind of run in which an outsider takes part."""

    outsider: Outsider
    simulation: Simulation
    """The run, with the jobs that are skipped and those that fail."""
    doubts: dict[str, str] = {}
    """ID of a job -> why it may stop the run."""

    @property
    def event(self) -> Event:
        return self.graph.run.events[0]

    @property
    def graph(self) -> JobGraph:
        """The jobs, with the values that their conditions have in this run."""
        return self.simulation.graph

    def can_start(self, job: str) -> bool:
        """Return whether a job can start. The jobs before it must have been evaluated."""
        simulation, earlier = self.simulation, self.graph.preceding_jobs(job)
        starts = simulation.start(self.graph.nodes[job])
        is_affected = any(
            not earlier.isdisjoint(jobs) for jobs in (simulation.forced_skips, simulation.forced_failures)
        )
        return job not in simulation.forced_skips and (bool(starts) or not is_affected)

    def needs_label(self, job: str) -> bool:
        """Return whether a job runs only for pull requests with a label. Their authors cannot add one."""
        if self.event.name != "pull_request_target":
            return False
        run = replace(self.graph.run, outsider=replace(self.outsider, has_labels=False))
        return set(self.event.actions.texts or ()) == {"labeled"} or job not in self.graph.running_jobs(run)


def list_visits(graph: JobGraph) -> list[Visit]:
    """Return the runs of a pipeline that use reviewed workflow files for the texts or code of an outsider."""
    visits = []
    for event in graph.run.events:
        for single, outsider in _list_parts(event):
            outsider = replace(outsider, logins=_list_logins(graph.nodes.values()))  # noqa: PLW2901
            run = replace(graph.run, events=(single,), outsider=outsider)
            skipped = graph.nodes.keys() - graph.running_jobs(run).keys()
            visits.append(Visit(outsider, Simulation(JobGraph(graph.nodes, run), 1, {}, dict.fromkeys(skipped, 1))))
    return visits


def list_closed_events(pipeline: Pipeline, job: str, visits: list[Visit]) -> list[str]:
    """Return the events for which a job is skipped in all visits, and `workflow_dispatch` if it is for a new branch."""
    closed = {visit.event.name for visit in visits}
    closed -= {visit.event.name for visit in visits if job not in visit.simulation.forced_skips}
    graph = pipeline.graph
    manual = [event for event in pipeline.events if event.name == "workflow_dispatch"]
    if manual:
        run = graph.run.select(replace(manual[0], refs=known("refs/heads/a-change")))
        closed.update(() if job in graph.running_jobs(run) else ["workflow_dispatch"])
    return sorted(closed)


def _list_parts(event: Event) -> Iterator[tuple[Event, Outsider]]:
    if event.name in {"discussion_comment", "issue_comment"}:
        yield from ((event, each) for each in (Outsider(), Outsider(is_actor=False), Outsider(is_author=False)))
    elif event.name in {"discussion", "issues", "pull_request_target"}:
        types = event.actions.texts or (*sorted(_ACTIVITIES), "assigned", "labeled")
        own = [name for name in types if name in _ACTIVITIES and not event.merged]
        for is_actor, names in ((True, own), (False, [name for name in types if name not in own])):
            if names:
                yield replace(event, actions=known(*names)), Outsider(is_actor=is_actor)
    elif event.name == "fork" or event.follows_request:
        yield event, Outsider()
    elif lacks_request_runs(event):
        yield replace(event, upstream=("pull_request",)), Outsider()


def _list_logins(nodes: Iterable[JobNode]) -> tuple[str, ...]:
    """Return logins that satisfy the conditions which compare only a part of a login."""
    conditions = [each for node in nodes for each in (node.job.condition, *(step.condition for step in node.job.steps))]
    text = " ".join(condition.text for condition in conditions if condition is not None)
    return (*(f"{part}-and-{part}" for part in _LOGIN_PART.findall(text)), *_LOGIN_LIST.findall(text))[:4]


class Guards(Struct):
    """Follows the visits through the steps of a job."""

    visits: list[Visit]
    environment: str | None = ""
    _started: OutsiderRuns = {}
    _failed: set[int] = set()

    def start_job(self, lookup: Lookup) -> OutsiderRuns:
        """Return the visits in which a variant of the job starts."""
        self._started, self._failed = {}, set()
        node = lookup.node
        for index, visit in enumerate(self.visits):
            if not visit.can_start(node.id):
                continue
            setting = node.job.environment
            names = environment_names(lookup.enter(visit.graph.run).value_of(setting.name)) if setting else ()
            if names and self.environment is not None and self.environment.lower() not in map(str.lower, names):
                continue
            earlier = sorted(visit.graph.preceding_jobs(node.id) & visit.doubts.keys())
            self._started[index] = visit.doubts[earlier[0]] if earlier else ""
            if node.job.condition is not None and _compares_head(node.job.condition.text, visit):
                self._doubt(index, node.job.condition.at.line, lookup)
            if setting is not None and names != environment_names(lookup.value_of(setting.name)):
                visit.doubts[node.id] = f"the environment of job `{node.id}` depends on the author"
            elif _checks(" ".join(text.text for text in node.job.outputs.values()), visit):
                visit.doubts[node.id] = f"an output of job `{node.id}` depends on the author"
        return dict(self._started)

    def enter_step(self, step: Step, lookup: Lookup, outer: OutsiderRuns) -> OutsiderRuns:
        """Return the visits in which a step runs. `outer`: those of its job or composite action."""
        outsider_runs = {}
        for index in outer:
            inner = lookup.enter(self.visits[index].graph.run)
            if step.condition is not None and _compares_head(step.condition.text, self.visits[index]):
                self._doubt(index, step.at.line, lookup)
            after_failure = reacts_to_failure(step, inner)
            if after_failure if index in self._failed else may_run(step, inner):
                outsider_runs[index] = self._started[index]
        return outsider_runs

    def leave_step(self, step: Step, lookup: Lookup, outsider_runs: OutsiderRuns) -> None:
        """Record that a step ends the job, or that it may do so after a check that is not evaluated."""
        code = step.run or step.inputs.get("script")
        script, name = code.text if code is not None else "", step.uses.text if step.uses is not None else ""
        if _FAILS.fullmatch(script):
            self.fail(step, lookup, outsider_runs)
            return
        text = "\n".join([script, *(f"{key}={value.text}" for key, value in step.env.items())])
        has_unread_outputs = bool(step.id and _LOADS_MODULE.search(script)) and _can_decide(step, lookup)
        is_named_check = _CHECKING_ACTION.search(name.partition("@")[0]) or _CHECKING_FILE.search(script)
        for index in outsider_runs:
            visit = self.visits[index]
            is_check = bool(step.id or _DECIDES.search(script)) and (
                _checks(text, visit) or _compares_head(text, visit)
            )
            if is_check or has_unread_outputs or (visit.outsider.is_actor and is_named_check):
                self._doubt(index, step.at.line, lookup)

    def _doubt(self, index: int, line: int, lookup: Lookup) -> None:
        self._started[index] = self.visits[index].doubts[lookup.node.id] = f"the check in line {line} is not evaluated"

    def fail(self, step: Step, lookup: Lookup, outsider_runs: Iterable[int]) -> None:
        """Record that a step fails in these visits whenever it runs."""
        for index in outsider_runs if step.continue_on_error is None and lookup.call is None else ():
            visit = self.visits[index]
            if not can_be_skipped(step, lookup.enter(visit.graph.run)):
                self._failed.add(index)
                if lookup.node.job.continue_on_error is None:
                    visit.simulation.forced_failures[lookup.node.id] = 1


def _can_decide(step: Step, lookup: Lookup) -> bool:
    """Return whether the outputs of a step can reach a condition."""
    job = lookup.node.job
    texts = [*job.outputs.values(), *(each.condition for each in job.steps if each.condition is not None)]
    return lookup.call is not None or any(f"steps.{step.id}." in text.text for text in texts)


def _compares_head(text: str, visit: Visit) -> bool:
    """Return whether a text compares the head of a pull request with a value that the member who starts the run may
    have named, as in the comment `/test SHA`."""
    if visit.outsider.is_actor:
        return False
    head = re.compile("|".join([_HEAD, *(rf"\b{name}\b" for name in _HOLDS_HEAD.findall(text)[:20])]), re.IGNORECASE)
    parts = re.split(r"[;\n]|&&|\|\|", text)
    return any(head.search(part) and _COMPARES.search(part[:500]) for part in parts)


def _checks(text: str, visit: Visit) -> bool:
    """Return whether a script or expression reads what tells this visit from the runs of members."""
    return bool(_CHECKS_CODE.search(text) or (visit.outsider.is_actor and _CHECKS_PERSON.search(text)))
