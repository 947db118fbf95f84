"""Who gained and lost access between stored runs."""

from auditor.runs.access.timeline import Timeline

__all__ = ["Timeline"]
