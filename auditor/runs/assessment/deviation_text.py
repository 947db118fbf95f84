"""Sentences about a deviation: its duration, cause, correction, deployments and management's response."""

from collections import Counter
from collections.abc import Iterator, Sequence

from auditor.model.assessment import (
    Assessment,
    ChangeDeviation,
    CorrectionKind,
    Deployed,
    DeployedState,
    DeploymentEvent,
    Deviation,
    Response,
)
from auditor.model.cause import Cause
from auditor.model.history import Seen
from auditor.readers.text.times import seconds_between
from auditor.reports.common.causes import SHORT_HASH, changes_rules, describe
from auditor.reports.common.shared import web_url
from auditor.reports.common.words import format_time, one_line, sentences
from auditor.runs.assessment import findings
from auditor.words import capitalize, inflect, plural, shorten_list

CORRECTION_NAMES: dict[CorrectionKind, str] = {
    "corrected": "corrected",
    "not corrected": "not corrected",
    "rules changed": "no correction shown: rules changed",
    "removed": "no correction shown: resource removed",
    "unknown": "unknown",
    "past event": "past event",
}
_ENDINGS: dict[CorrectionKind, tuple[str, str]] = {
    "not corrected": ("not corrected", "not corrected"),
    "rules changed": ("ended with a change of the rules", "ended with a change of the rules"),
    "removed": ("ended with the removal of the resource", "ended with the removal of the resource"),
    "unknown": ("with an unknown end", "with an unknown end"),
    "past event": ("past event", "past events"),
    "corrected": ("corrected", "corrected"),
}
"""Type of correction -> text after the number 1, and after other numbers."""
_FOUND_BY_UPGRADE = "Another version of `auditor` detected it, and no change of the company explains it"
_NOT_PROVEN_BEFORE = "Earlier runs did not test this in the same way, so they do not prove that it was absent"
_MAX_CAUSES = 5
"""Maximum number of causes that a statement lists."""
_DEPLOYED_ORDER: tuple[DeployedState, ...] = ("yes", "possibly", "unknown", "no")
_OUTCOMES = {"succeeded": "", "failed": " (failed, but may have changed production)", "running": " (still running)"}


def summarize(assessment: Assessment) -> str:
    """Return the number of deviations by their ending, such as `3 found: 1 not corrected, 2 corrected`."""
    entries = [case.lead.entry for case in findings.list_cases(assessment)]
    endings = Counter(entry.correction.kind for entry in entries if isinstance(entry, Deviation))
    parts = [plural(endings[kind], *names) for kind, names in _ENDINGS.items() if endings[kind]]
    changes = len(entries) - endings.total()
    parts += [f"{changes:,} from the register of changes"] if changes else []
    return f"{len(entries):,} found: {', '.join(parts)}" if parts else "None found in the available evidence"


def shortest_hours(deviation: Deviation) -> int | None:
    """Return the full hours from the first to the last run that found a deviation. None for an event."""
    if deviation.event is not None:
        return None
    return max(seconds_between(deviation.first.as_of, deviation.last.as_of), 0) // 3600


def longest_hours(deviation: Deviation) -> int | None:
    """Return the hours between the passing runs around a deviation, rounded up. None if its start or end is unknown."""
    correction = deviation.correction
    if deviation.earlier is None or correction.run is None or correction.kind != "corrected":
        return None
    return -(-abs(seconds_between(deviation.earlier.as_of, correction.run.as_of)) // 3600)


def _format_hours(hours: int) -> str:
    days, rest = divmod(hours, 24)
    parts = [plural(days, "day") if days else "", plural(rest, "hour") if rest or not days else ""]
    return " ".join(filter(None, parts))


def format_dates(deviation: Deviation) -> str:
    """Return the days on which runs found a deviation, or the day of the event."""
    if deviation.event is not None and deviation.event.when:
        return deviation.event.when[:10]
    first, last = deviation.first.as_of[:10], deviation.last.as_of[:10]
    dates = first if first == last else f"{first} to {last}"
    return f"{dates} (first detected by another version of auditor)" if is_from_upgrade(deviation.causes) else dates


def format_duration(deviation: Deviation) -> str:
    """Return how long a deviation lasted, such as `at least 3 days, at most 5 days`."""
    shortest, longest = shortest_hours(deviation), longest_hours(deviation)
    if shortest is None:
        return "one event"
    runs = "in one run" if deviation.first == deviation.last else "within one hour"
    least = f"at least {_format_hours(shortest)}" if shortest else f"found {runs}"
    if longest is not None:
        return f"{least}, at most {_format_hours(longest)}"
    unknown = ["start unknown"] if deviation.earlier is None else []
    if deviation.correction.kind not in {"corrected", "past event"}:
        unknown.append("not ended" if deviation.correction.kind == "not corrected" else "end unknown")
    return ", ".join([least, *unknown])


def describe_duration(assessment: Assessment, deviation: Deviation) -> str:
    """Return how long the deviation of a resource lasted, with the runs that show it."""
    duration, first, last = format_duration(deviation), _format_run(deviation.first), _format_run(deviation.last)
    texts = [capitalize(duration)]
    if deviation.earlier is not None:
        texts.append(f"It began between {_format_run(deviation.earlier)} and {first}")
    else:
        texts.append(f"It was first found on {first}, and may have existed before")
    if deviation.correction.kind == "corrected" and deviation.correction.run is not None:
        texts.append(f"It ended between {last} and {_format_run(deviation.correction.run)}")
    elif deviation.first != deviation.last:
        texts.append(f"It was last found on {last}")
    if unconfirmed := max(where.unconfirmed for where in deviation.subjects):
        resources = inflect(len(deviation.subjects), "it", "all resources")
        texts.append(f"{plural(unconfirmed, 'run')} in between could not evaluate {resources}")
    bounds = filter(None, (deviation.earlier, deviation.first, deviation.last, deviation.correction.run))
    if doubtful := [f"run {run.run}" for run in dict.fromkeys(bounds) if assessment.origins[run.run].warning]:
        texts.append(f"These times depend on runs that were not written at their date: {', '.join(doubtful)}")
    return sentences(texts)


def _format_run(run: Seen) -> str:
    return f"{format_time(run.as_of)} (run {run.run})"


def is_from_upgrade(causes: Sequence[Cause]) -> bool:
    """Return whether only another version of `auditor` explains the beginning or the end of a deviation."""
    return bool(causes) and all(cause.upgrade == "only" for cause in causes)


def describe_cause(assessment: Assessment, deviation: Deviation) -> str:
    """Return what began a deviation. Without a stored cause, return its location and the commits of the runs."""
    if deviation.event is not None:
        return "The event itself."
    before = deviation.earlier or deviation.preceding
    if is_from_upgrade(deviation.causes):
        return sentences([f"{_FOUND_BY_UPGRADE}: {_list_causes(deviation.causes)}", _NOT_PROVEN_BEFORE])
    if deviation.causes:
        is_rule = any(map(changes_rules, deviation.causes))
        commits = "" if _names_commits(deviation.causes) else _describe_commits(assessment, before, deviation.first)
        return sentences([f"{'The rules changed: ' if is_rule else ''}{_list_causes(deviation.causes)}", commits])
    places = list(dict.fromkeys(one_line(where.place) for where in deviation.subjects if where.place))
    return sentences(
        [
            "Not recorded" if before else "Unknown, because the first run of the period already found it",
            f"The finding is at {shorten_list(places, most=3)}" if places else "",
            _describe_commits(assessment, before, deviation.first),
        ]
    )


def describe_correction(assessment: Assessment, deviation: Deviation) -> str:
    """Return what ended a deviation. Only a resource that passes under the same rules is called corrected."""
    correction = deviation.correction
    waiver = "A waiver accepts a deviation, but does not correct it" if deviation.waivers else ""
    if correction.run is None:
        return sentences([_describe_open_end(deviation), waiver])
    run = _format_run(correction.run)
    opening = {
        "corrected": f"Corrected. The control passed again on {run}",
        "rules changed": f"No correction is shown. The finding no longer appears on {run}, but the rules changed",
        "past event": f"A past event cannot be corrected. The control passed again on {run}",
        "removed": f"No correction is shown. On {run}, the resource no longer existed or was no longer in scope",
    }[correction.kind]
    if is_from_upgrade(correction.causes):
        opening = f"No correction is shown. The finding no longer appears on {run}, only because of another version"
    if correction.causes:
        commits = (
            "" if _names_commits(correction.causes) else _describe_commits(assessment, deviation.last, correction.run)
        )
        return sentences([f"{opening}: {_list_causes(correction.causes)}", commits])
    if correction.kind == "past event":
        return f"{opening}."
    return sentences(
        [opening, "The change is not recorded", _describe_commits(assessment, deviation.last, correction.run)]
    )


def _describe_open_end(deviation: Deviation) -> str:
    if deviation.event is not None:
        return "A past event cannot be corrected"
    if deviation.later is None:
        return "Not corrected by the last run of the period"
    if deviation.end == "not evaluated":
        return f"Unknown. The control was no longer evaluated on {_format_run(deviation.later)}, which is no correction"
    return f"Unknown. No run since {_format_run(deviation.later)} could evaluate the resource"


def _names_commits(causes: Sequence[Cause]) -> bool:
    """Return whether each cause in a file has its commit."""
    return all(cause.commit is not None for cause in causes if cause.file)


def _list_causes(causes: Sequence[Cause]) -> str:
    """Return the causes, followed by the times of their commits."""
    changes = shorten_list(list(dict.fromkeys(map(describe, causes))), most=_MAX_CAUSES, between="; ")
    dates = dict.fromkeys(
        f"commit {one_line(cause.commit.id[:SHORT_HASH])} was made on {format_time(cause.commit.time)}"
        for cause in causes[:_MAX_CAUSES]
        if cause.commit is not None and cause.commit.time
    )
    return sentences([changes, f"According to Git, {' and '.join(dates)}" if dates else ""])


def _describe_commits(assessment: Assessment, before: Seen | None, after: Seen) -> str:
    """Return the commits of the repository with `auditor.yaml` in two runs, as far as they are known."""
    origins = [assessment.origins[run.run] for run in (before, after) if run is not None]
    commits = [f"{one_line(origin.commit)[:12]} in run {origin.number}" for origin in origins if origin.commit]
    return f"The repository of the audit was at commit {' and '.join(commits)}" if commits else ""


def deployed_state(deployed: Sequence[Deployed]) -> DeployedState:
    """Return whether anything was deployed from one of these repositories."""
    return min((entry.state for entry in deployed), key=_DEPLOYED_ORDER.index, default="unknown")


def describe_deployed(deployed: Deployed, most: int = 10) -> str:
    """Return the deployments of one repository or cluster. At most `most` are listed."""
    name = one_line(deployed.container)
    start, end = deployed.during or ("", "")
    during = f" from {format_time(start)} to {format_time(end)}" if start != end else ""
    if deployed.state == "no":
        return f"No. The recorded deployments of {name} were read, and there was none{during}."
    if deployed.state == "unknown":
        return sentences([f"Unknown for {name}{during}", deployed.why])
    listed = shorten_list([_format_deployment(event) for event in deployed.deployments], most=most, between="; ")
    count = plural(len(deployed.deployments), "deployment")
    incomplete = f"There can be more. {deployed.why}" if deployed.why and deployed.state == "yes" else deployed.why
    return sentences([deployed.state.capitalize(), f"{count}{during}: {listed}", incomplete])


def _format_deployment(event: DeploymentEvent) -> str:
    commit = f" at {event.commit[:7]}" if event.commit else ""
    doubt = "" if event.certain else " (between two runs, possibly outside the deviation)"
    target = f"to {event.environment} on {format_time(event.when)}"
    return one_line(f"{event.repository}{commit} {target}{_OUTCOMES[event.outcome]}{doubt}")


def describe_responses(deviation: Deviation | ChangeDeviation) -> Iterator[str]:
    """Yield management's responses, each with its resources unless it is about all of them."""
    resources = deviation.subjects if isinstance(deviation, Deviation) else deviation.changes
    for response in deviation.responses:
        is_partial = len(response.subjects) < len(resources)
        about = f"For {shorten_list([one_line(name) for name in response.subjects])}: " if is_partial else ""
        yield about + format_response(response)


def later_review(assessment: Assessment, deviation: Deviation) -> str:
    """Return why the change of a deviation is marked, and its later review. Empty for other deviations."""
    return one_line(assessment.later_reviews.get(deviation.event.change, "")) if deviation.event is not None else ""


def format_response(response: Response) -> str:
    """Return a response with its author and date."""
    if not response.text:
        return f"A response of {one_line(response.date)} exists. Its text and author are omitted."
    author = f"{one_line(response.by)} on {one_line(response.date)}, according to the configuration"
    return f"“{one_line(response.text)}” ({author})"


def explain(assessment: Assessment, deviation: Deviation) -> Iterator[tuple[str, str, list[tuple[str, str]]]]:
    """Yield the statements about a deviation: label, text, and links with their texts."""
    if deviation.event is None:
        yield "Duration", describe_duration(assessment, deviation), []
        yield "Cause", describe_cause(assessment, deviation), _links(deviation.causes)
    yield "Correction", describe_correction(assessment, deviation), _links(deviation.correction.causes)
    if review := later_review(assessment, deviation):
        yield "Bypass or emergency", review, []
    for deployed in deviation.deployed:
        links = [(format_time(event.when), event.page) for event in deployed.deployments[:10] if event.page]
        yield "Deployed to production", describe_deployed(deployed), links
    for response in list(describe_responses(deviation)) or ["None is recorded."]:
        yield "Management's response", response, []


def _links(causes: Sequence[Cause]) -> list[tuple[str, str]]:
    links = [
        (f"View commit {cause.commit.id[:SHORT_HASH]}", cause.commit.link)
        if cause.commit and cause.commit.link
        else ("View the change", cause.link)
        for cause in causes[:_MAX_CAUSES]
    ]
    return [(one_line(text), web_url(url)) for text, url in dict.fromkeys(links) if web_url(url)]
