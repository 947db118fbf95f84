"""Who gained and lost access between stored runs."""

from auditor.runs.access.timeline import Timeline, access_changes

__all__ = ["Timeline", "access_changes"]
