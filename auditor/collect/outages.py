"""Mark the gaps that a later run can close: those of failed requests, and of permissions that the token lost.

`RequestError.is_transient` decides whether a request can succeed later. This module and
`auditor/runs/bundle/replay_differences.py` find the gaps of a failed request by the text of its error. You can reword the
error, but keep it unchanged in the reason of the gap, and for a replay at its start.
"""

from collections.abc import Callable, Collection, Iterable, Mapping
from functools import cache

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.questions.identities import MISSING_PERMISSION, OUTAGE
from auditor.model.gap import Gap
from auditor.model.place import Source
from auditor.model.question import Answer, Topic
from auditor.readers.http.errors import RETRY_HINT
from auditor.readers.http.outages import Outages
from auditor.readers.text.redact import remove_secrets

type FindPermitted = Callable[[Collection[str]], Mapping[str, str]]
"""Receives the URIs of refused requests. Returns those that earlier runs with this token have read, with the time."""


def mark_outages(gaps: list[Gap], outages: Outages) -> list[Gap]:
    """Return the gaps with `transient` for those that state the reason of a failed request. Both texts come from the
    same run, so their wording does not matter."""
    reasons = {*map(remove_secrets, outages.reasons), *(gap.reason for gap in gaps if gap.transient and not gap.topic)}
    if not reasons:
        return gaps
    clauses = [reason[1:].removesuffix(".") for reason in reasons]  # another text can continue them in lower case
    is_outage = cache(lambda text: text in reasons or any(clause in text for clause in clauses))
    return [_as_outage(gap) if is_outage(gap.reason) else gap for gap in gaps]


def list_unanswered(outages: Outages) -> list[Gap]:
    """Return a gap for each request without a response, even if its collector continued without one."""
    return [
        _as_outage(Gap("service", place, remove_secrets(reason), "request.failed", hint=hint, origin="live"))
        for place, reason, hint in sorted(set(outages.unanswered.values()))
    ]


def _as_outage(gap: Gap) -> Gap:
    """Return a gap as a part of the one question about failed requests. It counts even if the server was detected."""
    answer = Answer(type="source", text=gap.hint or RETRY_HINT)
    topic = Topic(id=OUTAGE, can_confirm=False, answers=(answer,))
    return replace(gap, transient=True, unconfigured=False, topic=topic)


def is_refusal(gap: Gap) -> bool:
    """Return whether a gap is caused by a permission or a role that the token lacks."""
    return gap.topic is not UNSET and gap.topic.id.startswith(MISSING_PERMISSION)


def mark_lost_permissions(gaps: list[Gap], sources: Mapping[str, Source], find_permitted: FindPermitted) -> list[Gap]:
    """Return the gaps with `transient` for the refused requests that earlier runs could read."""
    uris = _locate_refusals(gaps, sources)
    times = find_permitted(set(uris.values())) if uris else {}
    return [_as_lost(gap, time) if (time := times.get(uris.get(gap, ""))) else gap for gap in gaps] if times else gaps


def _locate_refusals(gaps: Iterable[Gap], sources: Mapping[str, Source]) -> dict[Gap, str]:
    return {gap: sources[gap.source].uri for gap in gaps if is_refusal(gap) and gap.source in sources}


def _as_lost(gap: Gap, time: str) -> Gap:
    assert gap.topic is not UNSET
    answer = Answer(
        type="permission", text=f"Restore the access that the audit had until {time[:10]}. {gap.hint}".strip()
    )
    topic = Topic(id=f"{gap.topic.id}/lost", can_confirm=False, answers=(answer,))
    reason = f"The token lost a permission. {gap.reason}"
    return replace(gap, reason=reason, transient=True, permitted_until=time, unconfigured=False, topic=topic)


def separate_grantable(gaps: list[Gap]) -> list[Gap]:
    """Return the gaps of a token that has listed the Apps of its organization. It is not the token of a workflow, so a
    missing permission can be granted, and is no part of the question about the settings that only administrators read."""
    return [
        replace(gap, topic=replace(gap.topic, part_of=UNSET))
        if gap.topic and gap.topic.part_of and is_refusal(gap)
        else gap
        for gap in gaps
    ]
