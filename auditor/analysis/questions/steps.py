"""Build the question about an unknown command, action or called workflow, which one description settles for all jobs."""

import re
from collections.abc import Mapping

from auditor.analysis.questions.identities import build_id, join_as_name
from auditor.analysis.tools.suggestions import OTHERWISE, describe_step
from auditor.evidence.compressed import with_entries
from auditor.model.facts.actions import UnknownCommand
from auditor.model.facts.pipelines import Job
from auditor.model.ids import repository_of
from auditor.model.place import At
from auditor.model.question import Answer, Topic
from auditor.model.record import ORGANIZATION
from auditor.words import sentence

_COMMIT = re.compile(r"@(?:sha256:)?[0-9a-f]{40,64}$")
_WAITS = " `waits` is `always` if the step waits until the new version is healthy."


def name_action(step: UnknownCommand) -> str:
    """Return the name of an action or workflow of another repository without its ref, or else the whole command."""
    name, _, ref = step.command.partition("@")
    return name if ref and "/" in name and " " not in step.command else step.command


def is_workflow(step: UnknownCommand) -> bool:
    """Return whether a step calls a workflow."""
    return ".github/workflows/" in step.command and " " not in step.command


def identify_step(step: UnknownCommand, repository: str) -> str:
    """Return the ID of the question about a step. What an action does is the same in all repositories."""
    if (name := name_action(step)) != step.command:
        return build_id(ORGANIZATION, f"{'workflow' if is_workflow(step) else 'action'}/{name}")
    name = join_as_name(" ".join(step.command.split()[:3]))
    return build_id(repository, f"step/{name or 'inline-code'}")


def build_step_topic(
    identity: str, step: UnknownCommand, effect: str, *, has_tools: bool, with_waits: bool = False
) -> Topic:
    """Return the topic of a step. A called workflow can be read, which is better than a description. `effect`: `build`
    or `deploy`. `has_tools`: whether auditor.yaml has the key `tools`. `with_waits`: the description
    must also state whether the step waits."""
    name = name_action(step)
    can_describe = not (is_workflow(step) or step.runs)
    description = can_describe and describe_step(name, effect, is_action=name != step.command, with_waits=with_waits)
    note = _WAITS * with_waits
    place = "Add this entry to `tools` in auditor.yaml" if has_tools else "Add this line to auditor.yaml"
    verb = "builds and pushes an image" if effect == "build" else "deploys"
    answer = Answer(
        type="tool",
        text=f"Describe what the step does. {place} if it {verb}, and fill in the values in capitals.{note} {OTHERWISE}",
        example=f"- {description}" if has_tools else f"tools: [{description}]",
    )
    return Topic(
        id=identity,
        known=step.known,
        is_hidden=not _COMMIT.search(step.command),
        answers=(answer,) if description else (),
        is_step=True,
        text=sentence(step.message),
    )


def find_unread_deployments(jobs: Mapping[str, Job], *, has_tools: bool) -> dict[At, Topic]:
    """Return the location of each deployment by an unknown step that can be described -> the topic of this step."""
    topics = {}
    for name, job in with_entries(jobs, "unread"):
        places = {touch.at for touch in job.touches or () if touch.unread}
        for step in (each for each in job.unread if each.command and each.at in places):
            identity = identify_step(step, repository_of(name))
            topics[step.at] = build_step_topic(identity, step, "deploy", has_tools=has_tools, with_waits=True)
    return {at: topic for at, topic in topics.items() if topic.answers}
