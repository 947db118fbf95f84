"""Find the jobs that run for pull requests only if a script with an unknown result allows it."""

import re
from collections.abc import Iterator, Mapping

from msgspec import Struct
from msgspec.structs import replace

from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.credentials.permissions import permissions_of
from auditor.collectors.github_actions.credentials.runner_credentials import describe_runner
from auditor.collectors.github_actions.events.event_scripts import EventScripts
from auditor.collectors.github_actions.jobs.outcomes import JobGraph
from auditor.collectors.github_actions.parsing.workflow import Step, local_path
from auditor.collectors.github_actions.steps.job_files import JobFiles
from auditor.collectors.github_actions.values.certain_values import CertainValues
from auditor.collectors.github_actions.values.conditions import can_be_skipped
from auditor.collectors.github_actions.values.lookup import MAX_LEVELS, Lookup, RunContext, output_key
from auditor.readers.github_expressions import known

REASON = "it is unknown whether the steps run for pull requests, because a condition depends on an unknown output"
HINT = "Check the event in the `if` of the job, such as `github.event_name == 'push'`."
_MAX_VALUES = 6
_OUTPUT = re.compile(r"\b(needs|jobs|steps)\.([\w-]+)\.outputs(?:\.|\[')([\w-]+)")
_CREDENTIAL = re.compile(r"(?i)\bsecrets[.\[)]|github\.token")
_EXCLUDED = re.compile(r"outputs\.[\w-]+\s*!=\s*'([^']*)'")
_CHANGED_FILES = re.compile(
    r"(?i)\bgit\b.{0,40}\bdiff\b|\bgh pr diff|pulls\.listFiles|paths?-filter|changed-files|files?-change|\bnx .{0,30}affected"
    r"|skip-duplicate|actions/cache"
)


def find_undecided_jobs(graph: JobGraph, files: JobFiles) -> set[str]:
    """Return the jobs that such a script can skip for each event of pull requests."""
    runs = [graph.run.select(event) for event in graph.run.events if event.cause == "pull_request"]
    skipped = [set(_list_skipped(graph, _Outputs(graph.nodes, run, files))) for run in runs]
    return set.intersection(*skipped) if skipped else set()


def _list_skipped(graph: JobGraph, outputs: _Outputs) -> Iterator[str]:
    """Yield the jobs that are skipped for some value of the undecided outputs."""
    yield from (name for name, node in graph.nodes.items() if outputs.guards_credentials(node))
    keys, event = list(outputs.list_undecided()), outputs.run.events[0]
    conditions = " ".join(node.job.condition.text for node in graph.nodes.values() if node.job.condition)
    values = list(dict.fromkeys(["", "true", "false", *_EXCLUDED.findall(conditions)]))
    for value in values[:_MAX_VALUES] if keys else ():
        chosen = {key: known(value) for key in keys if value in (outputs.run.output(key).texts or (value,))}
        run = outputs.run.select(replace(event, outputs={**event.outputs, **chosen}))
        yield from graph.nodes.keys() - graph.running_jobs(run).keys()


class _Outputs(Struct):
    """Follows the outputs of jobs to the steps that write them, for one event."""

    nodes: Mapping[str, JobNode]
    run: RunContext
    files: JobFiles
    _found: dict[tuple[str, str], set[str]] = {}

    def list_undecided(self) -> Iterator[str]:
        """Yield the keys of the undecided outputs that can reach the condition of a job."""
        for node in self.nodes.values():
            texts = (node.job.condition, *node.job.inputs.values())
            for match in _OUTPUT.finditer(" ".join(text.text for text in texts if text is not None)):
                key = output_key(node, "needs", match[2], match[3])
                if len(self.run.output(key).texts or ()) != 1 and "script" in self._find_origins(match[0], node, 0):
                    yield key

    def guards_credentials(self, node: JobNode) -> bool:
        """Return whether undecided outputs can skip each step of a job that receives a credential."""
        job = node.job
        steps = [step for step in job.steps if any(map(_CREDENTIAL.search, step.texts))]
        conditions = [step.condition.text if step.condition else "" for step in steps]
        if not conditions or not all(map(_OUTPUT.search, conditions)) or permissions_of(node).allows_write("id-token"):
            return False
        lookup = Lookup(run=self.run, node=node, env=(job.env, node.inherited_env))
        if not describe_runner(lookup, has_identity=False).is_hosted:
            return False
        return not any(_CREDENTIAL.search(text.text) for layer in lookup.env for text in layer.values()) and all(
            can_be_skipped(step, lookup) and "script" in self._find_origins(condition, node, 0)
            for step, condition in zip(steps, conditions, strict=True)
        )

    def _find_origins(self, text: str, node: JobNode, level: int) -> set[str]:
        """Return what determines the outputs in a text: a `script`, or the changed `files`."""
        origins = set[str]()
        for context, owner, name in _OUTPUT.findall(text) if level < MAX_LEVELS else ():
            key = (node.id, owner if context == "steps" else f"{owner}.{name}")
            if key not in self._found:
                self._found[key] = set()
                if context == "steps":
                    steps = (step for step in node.job.steps if step.id == owner)
                    self._found[key] = {self._classify_step(step, node, level + 1) for step in steps}
                elif other := self.nodes.get(Lookup(run=self.run, node=node).prefix + owner):
                    self._found[key] = self._follow_job(other, name, level + 1)
            origins |= self._found[key]
        return origins

    def _follow_job(self, node: JobNode, name: str, level: int) -> set[str]:
        if node.problem:
            return {"script"}
        inner = next((self.nodes[called] for called in node.called if called in self.nodes), node)
        outputs = node.job.outputs if inner is node else inner.workflow.outputs
        return self._find_origins(outputs[name].text, inner, level) if name in outputs else set()

    def _classify_step(self, step: Step, node: JobNode, level: int) -> str:
        """Return `files` if the author of a pull request determines the outputs of a step, otherwise `script`."""
        folder = local_path(step.uses.text) if step.uses is not None else ""
        action = self.files.find_action(folder) if folder else None
        steps = (step, *(action.steps if action is not None else ()))
        parts = (part for each in steps for part in (each.uses, each.run, *each.inputs.values(), *each.env.values()))
        text = "\n".join(part.text for part in (*parts, step.condition) if part is not None)
        if _CHANGED_FILES.search(text) or self._find_origins(text, node, level) == {"files"}:
            return "files"
        return "files" if any(map(_CHANGED_FILES.search, self._list_commands(step, node))) else "script"

    def _list_commands(self, step: Step, node: JobNode) -> list[str]:
        """Return the commands of a step, including those in the files that it runs."""
        if step.run is None:
            return []
        self.files.clear()
        self.files.add_checkout(".", None)
        lookup = Lookup(run=self.run, node=node, env=(step.env, node.job.env, node.workflow.env))
        state = EventScripts(self.files, has_several_events=False).run_script(step.run, "", lookup, CertainValues())
        return [" ".join(command.words) for command in state.commands] if state is not None else []
