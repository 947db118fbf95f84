"""Determine whether a migration without a stored secret reaches the production database."""

from __future__ import annotations

from auditor.analysis.production.purposes import stages_of_arguments, stages_of_title
from auditor.analysis.production.signs import JobSigns
from auditor.model.facts.actions import Touch


def migrates_with_identity(touch: Touch, job: JobSigns) -> bool:
    """Return whether the command or step of a migration names production, and the job can fetch the password with its
    OIDC token or its own runner."""
    clues = job.clues(touch.at)
    if touch.verb != "migrate" or job.context.actions.has_services or not (job.has_identity or job.has_own_runner):
        return False
    return stages_of_arguments([*clues.arguments, *clues.settings]).union(*map(stages_of_title, clues.titles)) == {
        "production"
    }
