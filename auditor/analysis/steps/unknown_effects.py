"""Determine whether unknown commands of a job may deploy to production.

For GitHub Actions, `possible_deployment.py` also considers which step receives which credentials.
"""

from __future__ import annotations

import re

from auditor.analysis.steps.context import JobContext
from auditor.model.record import Remark
from auditor.readers.text.regex import compile_lazily

HINT = "Run the tool directly in the pipeline, or add the script to the repository as a shell script."
# Words in unread commands that suggest a deployment, and messages about commands whose text is unknown.
_DEPLOYMENT_WORDS = compile_lazily(
    r"deploy|prod|release|publish|promote|rollout|ship|push|helm|kubectl|argocd|terraform|` runs are unknown|is a variable",
    re.IGNORECASE,
)


def suggests_deployment(message: str) -> bool:
    """Return whether the message about an unknown command suggests a deployment."""
    return _DEPLOYMENT_WORDS.search(message) is not None


def find_unknown_deployment(context: JobContext, effects: list[Remark]) -> tuple[str, Remark] | None:
    """Return a message and the command if unknown commands may change production: they can do anything that the
    credentials of the job allow. `effects`: the unknown commands."""
    deployment_remark = next((remark for remark in effects if suggests_deployment(remark.message)), None)
    credentials = context.production_credentials() or (
        context.unclear_secrets() if deployment_remark is not None else []
    )
    if not credentials or not effects:
        return None
    remark = deployment_remark or effects[0]
    return f"{remark.message}, and the job receives {credentials[0]}", remark
