"""Determine whether a step sends a message to people: to a chat, by mail, or as an issue or comment."""

from __future__ import annotations

from collections.abc import Mapping

from auditor.analysis.steps.effects.messages import is_message
from auditor.analysis.tools.loading import find_action_row
from auditor.model.place import At
from auditor.readers.shell.run import run
from auditor.readers.shell.state import State
from auditor.readers.shell.tree import ShellError
from auditor.readers.text.files import Unreadable
from auditor.readers.text.located import Text
from auditor.readers.text.regex import compile_lazily

_CALL = compile_lazily(r"\.(?:createComment|createCommitComment|createReview|issues\.create)\s*\(|hooks\.slack\.com")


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
    except (ShellError, Unreadable):
        return False
    return any(is_message([str(word) for word in command.words]) for command in state.commands)
