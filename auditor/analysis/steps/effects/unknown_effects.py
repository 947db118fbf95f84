"""Determine whether the words of an unknown command suggest that it publishes or deploys something."""

from auditor.analysis.vocabulary.purposes import mentions
from auditor.analysis.vocabulary.stages import mentions_production
from auditor.model.facts.actions import UnknownCommand


def suggests_deployment(text: str) -> bool:
    """Return whether the words of a command or name suggest a deployment."""
    return mentions(text, "deployment", "deployment_tool", "publication", "push", "release") or mentions_production(
        text
    )


def may_deploy(effect: UnknownCommand) -> bool:
    """Return whether an unknown command seems to deploy, or can run any other command."""
    return effect.runs in {"hidden", "push", "deployment"} or suggests_deployment(effect.command)
