"""How a production job starts, in a few words."""

from auditor.model.ids import local_name
from auditor.model.report import Report, Result

_PUSH, _MANUALLY, _ON = "on a push", "manually", "on a "


def describe_triggers(report: Report, job: Result) -> str:
    """Return the automatic triggers of a job, such as `on a push or schedule`, or else `manually`. Return "" if they are
    unknown."""
    service, name = report.services.get(job.container), local_name(job.subject)
    if service is None:
        return ""
    # A job that only has a path, such as one that publishes, has no entry in `triggers`.
    of_paths = (path.trigger for path in service.paths if path.type == "job" and path.name == name)
    triggers = list(dict.fromkeys((service.triggers or {}).get(name) or of_paths))
    automatic = sorted(set(triggers) - {_MANUALLY}, key=lambda text: (text != _PUSH, not text.startswith(_ON), text))
    *others, last = automatic or triggers or [""]
    if not others:
        return last
    *middle, last = (text.removeprefix(_ON) for text in automatic[1:])
    return f"{', '.join([automatic[0], *middle])} or {last}"
