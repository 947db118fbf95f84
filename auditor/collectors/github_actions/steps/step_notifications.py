"""Find the messages that the steps of a job send after a failure, also from composite actions."""

import re
from collections.abc import Collection, Iterator, Mapping

from msgspec import Struct

from auditor.analysis.steps.effects.messages import is_message
from auditor.analysis.steps.scripts.unread_scripts import find_script
from auditor.analysis.tools.loading import find_action_row
from auditor.analysis.vocabulary.secrets import is_for_infrastructure, is_for_registry, names_messages
from auditor.collectors.github_actions.credentials.secrets import find_secrets
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.conditions import (
    SUCCEEDED,
    follows_failure,
    is_possible,
    reacts_to_failure,
)
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.actions import Touch, UnknownCommand
from auditor.model.facts.pipelines import Notification
from auditor.model.place import At
from auditor.readers.shell.run import run
from auditor.readers.shell.state import State
from auditor.readers.shell.tree import ShellError
from auditor.readers.text.files import Unreadable
from auditor.readers.text.located import Text

Counts = tuple[int, int]
"""The numbers of changes and of unknown commands before a step."""
_CALL = re.compile(r"\.(?:createComment|createCommitComment|createReview|issues\.create)\s*\(|hooks\.slack\.com")


class StepNotifications(Struct):
    """The notifications of a job. A level is the number of composite actions that contain a step."""

    possible: list[UnknownCommand] = []
    """The unread code that runs after a failure, and has a secret with which it may send a message."""
    _sent: dict[int, list[tuple[Notification, Counts]]] = {}
    """Level -> the notifications of the job (0) or of the current composite action."""
    _inner_steps: dict[int, list[Step]] = {}
    """Level -> the steps of the current composite action that run after a failure if the action does."""

    def __iter__(self) -> Iterator[Notification]:
        return (notification for notification, _ in self._sent.get(0, ()))

    def add_unread(self, step: Step, lookup: Lookup, code: UnknownCommand) -> None:
        """Record a step of the job with code that was not read. A script can use any secret without a known purpose."""
        if not ((step.condition is not None and reacts_to_failure(step, lookup)) or _is_failure_job(lookup)):
            return
        settings = (each for table in (*lookup.env, step.inputs) for each in table.items())
        names = [name for key, text in settings for each in find_secrets(text.text, lookup) for name in (key, each)]
        own = [name for text in step.texts for name in find_secrets(text, lookup)]
        is_unexplained = not all(is_for_infrastructure(name) or is_for_registry(name) for name in own)
        if any(map(names_messages, names + own)) or (is_unexplained and find_script(code.command)):
            self.possible.append(code)

    def add_call(self, lookup: Lookup, secrets: Collection[str], code: list[UnknownCommand]) -> None:
        """Record the call of a workflow that was not read. It can also report the failure of its own jobs."""
        job = lookup.node.job
        if any(map(names_messages, secrets)) or (job.inherits_secrets and _is_failure_job(lookup)):
            self.possible += code

    def add(self, step: Step, lookup: Lookup, level: int, touches: list[Touch], before: Counts) -> None:
        """Record the notifications of an evaluated step. The steps of its composite action must be added first."""
        sent, inner_steps = self._sent.pop(level + 1, None), self._inner_steps.pop(level + 1, ())
        condition = step.condition
        reacts = condition is not None and reacts_to_failure(step, lookup)
        needs_success = condition is not None and not reacts and "success" in condition.text.lower()
        # In a composite action, `failure()` is true only after a failure of its own steps.
        if level and not needs_success and (condition is None or is_possible(condition, lookup, SUCCEEDED)):
            self._inner_steps.setdefault(level, []).extend([step, *inner_steps])
        if sent and not _reports_own_change(touches, before, sent[-1][1]):
            sent = [each for each in sent if reacts and each[0].on == "always"]
        if sent:
            self._sent.setdefault(level, []).extend(sent)
            return
        if not reacts:  # an earlier failure skips the step, unless it occurs in another job
            condition = None if level else lookup.node.job.condition
        if condition is None or not (reacts or follows_failure(condition, lookup)):
            return
        is_always = is_possible(condition, lookup, SUCCEEDED)
        if inner_steps and (needs_success or (is_always and _has_change(touches[before[0] if reacts else 0 :]))):
            inner_steps = ()  # they are skipped if the change fails
        for each in (step, *inner_steps):
            if notification := _read_notification(each, is_always=is_always):
                self._sent.setdefault(level, []).append((notification, before))


def _is_failure_job(lookup: Lookup) -> bool:
    condition = lookup.node.job.condition
    return condition is not None and follows_failure(condition, lookup)


def _read_notification(step: Step, *, is_always: bool) -> Notification | None:
    name = step.uses.text.partition("@")[0] if step.uses is not None else ""
    inputs = {key.lower(): value for key, value in step.inputs.items()}
    if not is_notification(name.lower(), inputs, step.run.text if step.run is not None else "", step.env):
        return None
    return Notification(on="always" if is_always else "failure", plugin=name or "run", at=step.at)


def _reports_own_change(touches: list[Touch], before_action: Counts, before_message: Counts) -> bool:
    """Return whether a composite action may deploy before it sends a message."""
    (start, earlier_unknown), (end, unknown) = before_action, before_message
    has_deployed = any(touch.verb == "deploy" for touch in touches[:start])
    own = [touch for touch in touches[start:end] if touch.verb != "rollback"]
    return _has_change(own) or (unknown > earlier_unknown and not has_deployed)


def _has_change(touches: list[Touch]) -> bool:
    """Return whether a command changes something or waits for a deployment."""
    return any(touch.verb != "observe" or touch.waits for touch in touches)


def is_notification(action: str, inputs: Mapping[str, Text], script: str, env: Mapping[str, Text]) -> bool:
    """Return whether a step sends a message.

    - `action`: the name of the action in lower case, without the reference; "" for a script.
    - `inputs`: the inputs of the action, in lower case.
    - `script`: the shell script of the step.
    - `env`: the environment variables of the step.
    """
    if action:
        javascript = inputs["script"].text if action == "actions/github-script" and "script" in inputs else ""
        return "notifies" in find_action_row(action).traits or _CALL.search(javascript) is not None
    at = At(source="")
    variables: dict[str, tuple[str, ...]] = {name: (text.text,) for name, text in env.items()}
    state = State(
        locate=lambda _: at, find_script=lambda _: None, resolve_expression=lambda text: text, variables=variables
    )
    try:
        run(script, state)
    except ShellError, Unreadable:
        return False
    return any(is_message([str(word) for word in command.words]) for command in state.commands)
