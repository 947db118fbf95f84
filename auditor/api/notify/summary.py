"""Create a notification from the changes of a report and the events of the audit itself."""

from collections import Counter
from collections.abc import Sequence

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.analysis.joined_findings import join_sides
from auditor.api.notify.causes import Changes, Earlier, describe_systems
from auditor.api.notify.cleaning import MAX_SENTENCE, clean_text, valid_link
from auditor.api.notify.wording import may_weaken
from auditor.model.comparison import FAILING, FewerPeople
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.notification import EFFECTS, CauseLine, Effect, Notification
from auditor.model.report import Report
from auditor.readers import ci_environment
from auditor.reports.common import assumptions, services, shared
from auditor.words import plural

MAX_LINES = 10
"""Maximum number of causes, and of results, in a notification."""
_NOTHING_EARLIER = Earlier()


class AuditEvent(Struct, frozen=True):
    """Something that happened to the audit itself, such as a missing run."""

    effect: Effect
    headline: str
    """A few words for the first line of the notification."""
    text: str
    fix: str = ""


def summarize(
    report: Report, events: Sequence[AuditEvent] = (), earlier: Earlier = _NOTHING_EARLIER
) -> Notification | None:
    """Return the notification for a run, or None if nothing needs attention."""
    changes = Changes(join_sides(report), earlier)
    fewer = _find_fewer_people(report)
    rows = services.rows(report) if fewer else []
    lines = [*(_fewer_people_line(report, entry, rows) for entry in fewer), *changes.lines()]
    if not lines and not events:
        return None
    uncertain = sum(map(may_weaken, lines))
    weakened = sum(line.effect == "rules weakened" for line in lines) - uncertain
    restored = sum(line.effect == "resolved" and not line.impact for line in lines)
    headlines = [
        plural(weakened, "change weakens the rules", "changes weaken the rules") if weakened else "",
        f"{plural(uncertain, 'change')} may weaken the rules" if uncertain else "",
        changes.describe_totals(),
        services.count_fewer(fewer),
        plural(restored, "rule is stricter again", "rules are stricter again") if restored else "",
        "new build of auditor" if any(line.effect == "new build" for line in lines) else "",
    ]
    own = [difference for difference in changes.differences if difference.upgrade != "only"]
    counts = Counter(difference.change for difference in own)
    findings = [difference for difference in own if difference.change in FAILING]
    detected = sum(one.change in FAILING and one.upgrade == "only" for one in changes.differences)
    return replace(
        announce(report.organization, report.as_of, events, lines, headlines),
        failing=counts["newly failing"],
        worse=counts["worse"],
        fixed=counts["fixed"],
        detected=detected or UNSET,
        results=[changes.result_line(difference) for difference in findings[:MAX_LINES]],
    )


def _find_fewer_people(report: Report) -> list[FewerPeople]:
    """Return the services that need fewer people, unless the control only gives advice."""
    control = report.controls.get(PEOPLE_CONTROL)
    return report.comparison.fewer_people if report.comparison and control and control.enforced else []


def _fewer_people_line(report: Report, entry: FewerPeople, rows: Sequence[services.Row]) -> CauseLine:
    source = report.sources.get(entry.at.source)
    file = source.uri if source is not None and source.kind in {"file", "configuration"} else ""
    jobs = next((row.result.assumed_jobs for row in rows if row.name == entry.service), None)
    return CauseLine(
        effect="fewer people",
        text=assumptions.add_condition(f"`{entry.service}`: {entry.text}", jobs or ()),
        assumption=describe_systems(report, [entry.service]),
        file=file,
        line=entry.at.line if file else 0,
        link=shared.page_url(report, entry.at),
    )


def announce(
    organization: str,
    as_of: str,
    events: Sequence[AuditEvent],
    lines: Sequence[CauseLine] = (),
    headlines: Sequence[str] = (),
) -> Notification:
    """Return the notification for events of the audit. `lines` and `headlines` describe changed results and rules."""
    causes = [*(CauseLine(effect=event.effect, text=event.text, fix=event.fix) for event in events), *lines]
    problems = [event.headline for event in events if event.effect != "resolved"]
    resolved = [event.headline for event in events if event.effect == "resolved"]
    name = clean_text(organization)
    return Notification(
        text=f"{name}: " + ", ".join(dict.fromkeys(filter(None, [*problems, *headlines, *resolved]))),
        organization=name,
        as_of=clean_text(as_of),
        run=valid_link(ci_environment.find_run_url()),
        causes=[_clean_line(line) for line in _most_urgent(causes)],
        omitted=max(len(causes) - MAX_LINES, 0),
    )


def _most_urgent(lines: Sequence[CauseLine]) -> list[CauseLine]:
    """Return at most `MAX_LINES` lines, sorted by effect. The effects take turns, so that none hides another."""
    by_effect = [[line for line in lines if line.effect == effect] for effect in EFFECTS]
    chosen = [group[turn] for turn in range(MAX_LINES) for group in by_effect if turn < len(group)][:MAX_LINES]
    return sorted(chosen, key=lambda line: EFFECTS.index(line.effect))


def _clean_line(line: CauseLine) -> CauseLine:
    commit = line.commit and replace(
        line.commit,
        id=clean_text(line.commit.id),
        author=clean_text(line.commit.author),
        title=clean_text(line.commit.title),
        link=valid_link(line.commit.link),
    )
    return replace(
        line,
        text=clean_text(line.text, MAX_SENTENCE).removesuffix("."),
        file=clean_text(line.file),
        commit=commit,
        link=valid_link(line.link),
        fix=clean_text(line.fix, MAX_SENTENCE),
    )
