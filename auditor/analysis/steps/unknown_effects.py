"""Determine whether unknown commands of a job may deploy to production.

For GitHub Actions, `possible_deployment.py` also considers which step receives which credentials.
"""

from __future__ import annotations

import re

from auditor.analysis.steps.context import JobContext
from auditor.model.facts.actions import UnknownCommand
from auditor.readers.text.regex import compile_lazily

HINT = "Run the tool directly in the pipeline, or add the script to the repository as a shell script."
_DEPLOYMENT_WORDS = compile_lazily(
    r"deploy|prod|release|publish|promote|rollout|ship|push|helm|kubectl|argocd|terraform", re.IGNORECASE
)


def suggests_deployment(text: str) -> bool:
    """Return whether the words of a command or name suggest a deployment."""
    return _DEPLOYMENT_WORDS.search(text) is not None


def may_deploy(effect: UnknownCommand) -> bool:
    """Return whether an unknown command seems to deploy, or can run any other command."""
    return effect.runs in {"hidden", "push", "deployment"} or suggests_deployment(effect.command)


def find_unknown_deployment(context: JobContext, effects: list[UnknownCommand]) -> tuple[str, UnknownCommand] | None:
    """Return a message and the command if unknown commands may change production: they can do anything that the
    credentials of the job allow. `effects`: the unknown commands."""
    deployment_remark = next(filter(may_deploy, effects), None)
    credentials = context.production_credentials() or (
        context.unclear_secrets() if deployment_remark is not None else []
    )
    if not credentials or not effects:
        return None
    remark = deployment_remark or effects[0]
    return f"{remark.message}, and the job receives {credentials[0]}", remark
