"""Determine whether the words of an unknown command suggest that it publishes or deploys something."""

from __future__ import annotations

import re

from auditor.model.facts.actions import UnknownCommand
from auditor.readers.text.regex import compile_lazily

_DEPLOYMENT_WORDS = compile_lazily(
    r"deploy|prod|release|publish|promote|rollout|ship|push|helm|kubectl|argocd|terraform", re.IGNORECASE
)


def suggests_deployment(text: str) -> bool:
    """Return whether the words of a command or name suggest a deployment."""
    return _DEPLOYMENT_WORDS.search(text) is not None


def may_deploy(effect: UnknownCommand) -> bool:
    """Return whether an unknown command seems to deploy, or can run any other command."""
    return effect.runs in {"hidden", "push", "deployment"} or suggests_deployment(effect.command)
