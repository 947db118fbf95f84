"""What to fix first: one entry for each cause, sorted by how directly it lets somebody change production."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable

from msgspec import Struct

from auditor.model.control import SEVERITIES, Severity
from auditor.model.facts.services import ProvenFix, Service
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.model.report import Finding, Report, Result
from auditor.readers.text.images import shorten_digests
from auditor.reports.common import same_fix, services, shared
from auditor.reports.common.tiers import TIERS, Tier, directness, tier_of
from auditor.reports.common.words import one_line, sentences, split_code
from auditor.words import join_words, plural

FIRST = 3
"""Number of entries that a first screen shows with their fixes."""
_MOST_NAMED = 3


class Priority(Struct):
    """A cause with its fix. `title` and `effect` are escaped; `fix` and `example` can have several lines, and are not."""

    number: int
    """Position, from 1."""
    tier: Tier
    severity: Severity
    """Highest severity of `results`."""
    title: str
    """The risk and its resource, without a full stop."""
    result: Result
    finding: Finding
    """The message and location to show."""
    fix: str
    """What to change, as an instruction."""
    example: str
    """Text to paste."""
    effect: str
    """How many people a change needs after the fix, as a sentence. Empty if this is not proven."""
    results: list[Result]
    """All findings that the fix resolves, including `result`."""


def rank(report: Report, results: Iterable[Result] | None = None) -> list[Priority]:
    """Return the enforced findings by cause, the most important first. `results` replaces those of the report."""
    failed = [r for r in (report.results if results is None else results) if r.status == "fail" and r.enforced]
    failed.sort(key=lambda result: (_weigh(report, tier_of(report, result), result), shared.rank_in_control(result)))
    several = sum(kind == "repository" for kind in report.containers.values()) > 1
    entries = [_describe(report, same, several) for same in same_fix.group(report, failed)]
    steps: dict[int, list[Priority]] = {}
    dropped = set()
    for siblings in group_by(entries, lambda entry: entry.result.container).values():
        for entry in siblings:
            if (service := services.service_of(report, entry.result)) is not None:
                plan = _plan(report, entry, service, siblings)
                steps[id(plan[0])] = plan
                dropped |= set() if any(step is entry for step in plan) else {id(entry)}
    on_path = {id(step) for plan in steps.values() for step in plan}
    entries = [entry for entry in entries if id(entry) not in dropped]
    entries.sort(
        key=lambda e: (_position(report, e.tier, e.result), id(e) not in on_path, -SEVERITIES.index(e.severity))
    )
    entries = _vary(entries)
    for number, entry in enumerate(entries, 1):
        entry.number = number
    for plan in steps.values():
        _name_other_steps(plan)
    return entries


def also_critical(entries: list[Priority]) -> list[Priority]:
    """Return the critical entries after the first three. Those of a control that is not shown yet come first."""
    seen = Counter(entry.result.control for entry in entries[:FIRST])
    later = []
    for entry in entries[FIRST:]:
        if entry.severity == "critical":
            later.append((seen[entry.result.control], entry))
            seen[entry.result.control] += 1
    return [entry for _, entry in sorted(later, key=lambda pair: pair[0])]


def _position(report: Report, tier: Tier, result: Result) -> int:
    """Return the position of a tier. Hygiene that is critical or urgent counts as a prerequisite."""
    control = report.controls[result.control]
    is_urgent = control.severity == "critical" or (control.step == 1 and control.severity == "high")
    return min(TIERS.index(tier), TIERS.index("prerequisite") if is_urgent else len(TIERS))


def _weigh(report: Report, tier: Tier, result: Result) -> tuple[int, int, int, int, int, str]:
    control = report.controls[result.control]
    severity = -SEVERITIES.index(control.severity)
    order = directness(result.control), control.step, control.prerequisite or 0
    return _position(report, tier, result), severity, *order, result.control


def _vary(entries: list[Priority]) -> list[Priority]:
    """Return the entries with different controls in the first three, unless only minor entries could replace one."""
    first: dict[str, Priority] = {}
    for entry in entries:
        is_minor = entry.tier in ("prerequisite", "hygiene") and entry.severity in ("low", "medium")
        if len(first) < FIRST and not is_minor:
            first.setdefault(entry.result.control, entry)
    chosen = set(map(id, first.values()))
    return [*first.values(), *(entry for entry in entries if id(entry) not in chosen)]


def _describe(report: Report, same: list[Result], several: bool) -> Priority:
    """Return the entry for results with one fix. `several`: whether titles name the repository."""
    result = same[0]
    control = report.controls[result.control]
    finding = result.findings[0] if result.findings else Finding(message="", at=At(source=""))
    texts = list(dict.fromkeys(each.fix or control.remediation for each in result.findings)) or [control.remediation]
    blocks = split_code(texts[0])  # in reports of older versions, the text to paste is a part of the fix
    prose = [text for kind, text in blocks if kind == "prose"][:1]
    prose += [text for other in texts[1:] for kind, text in split_code(other)[:1] if kind == "prose"]
    example = finding.example or next((text for kind, text in blocks if kind == "code"), "")
    places = {each.at for each in result.findings}
    repeats = [r for r in same if r.control == result.control and {each.at for each in r.findings} != places]
    if others := [name for name in dict.fromkeys(map(_name, repeats)) if name != _name(result)]:
        more = [f"{len(others) - _MOST_NAMED:,} more"] if len(others) > _MOST_NAMED else []
        prose.append(f"Do the same for {join_words(others[:_MOST_NAMED] + more)}.")
    is_repository = report.containers.get(result.container) == "repository"
    where = [_name(result)] if result.subject != result.container or not is_repository else []
    where += [one_line(result.container.rpartition("/")[2])] if several and is_repository else []
    title = shared.headline(report, result) + (f": {' in '.join(where)}" if where else "")
    severity = max((shared.severity(report, r) for r in same), key=SEVERITIES.index)
    fix = sentences(text.removesuffix(":") for text in prose)
    return Priority(0, tier_of(report, result), severity, title, result, finding, fix, example, "", same)


def _name(result: Result) -> str:
    """Return a short name of a resource in backticks, without its repository or cluster."""
    name = result.subject
    if name.startswith(result.container) and name[len(result.container) :][:1] in ("#", "/", "@"):
        name = name[len(result.container) + 1 :]
    return f"`{shorten_digests(one_line(name.partition('#')[0].partition('|')[0] or name))}`"


def _plan(report: Report, entry: Priority, service: Service, siblings: list[Priority]) -> list[Priority]:
    """Return the entries that contain the proven fixes of a service. The last one gets the finding of the service and
    the effect. `entry`, the entry of the service, keeps the fixes that no other finding requires."""
    plan: dict[int, Priority] = {}
    own: list[ProvenFix] = []
    for fix in service.fixes:
        found = (s for s in siblings if s.result.control in (fix.control, same_fix.GATED))
        step = next((s for s in found if any(same_fix.is_part_of(report, fix, r) for r in s.results)), entry)
        plan.setdefault(id(step), step)
        own += [fix] if step is entry else []
        step.tier = min(step.tier, entry.tier, key=TIERS.index)
    steps = sorted(plan.values(), key=lambda step: step is entry) or [entry]
    if service.paths:
        entry.title = entry.title.replace(shared.headline(report, entry.result), _title(service), 1)
    if own:
        entry.fix = " ".join(dict.fromkeys(fix.text for fix in own))
    if service.fixes:
        last = service.fixes[-1]
        steps[-1].effect = (
            f"Then a change needs {services.describe_interval(last.least, last.most)}."
            if last.most or last.least > service.least
            else "Then the number of people depends on settings that were not read."
        )
    if steps[-1] is not entry:
        steps[-1].results.append(entry.result)
    return steps


def _title(service: Service) -> str:
    path = service.paths[0]
    who = path.outsider or ("One person" if path.most == 1 else services.describe_people(path.most))
    return one_line(f"{who} can change production through `{path.name}`")


def _name_other_steps(plan: list[Priority]) -> None:
    """State in the effect of each entry which other entries it depends on."""
    effect = plan[-1].effect.removeprefix("Then ")
    for step in plan if len(plan) > 1 else ():
        others = sorted(other.number for other in plan if other is not step)
        names = f"fix {others[0]}" if len(others) == 1 else f"fixes {join_words([str(n) for n in others])}"
        step.effect = f"Together with {names if len(others) <= _MOST_NAMED else plural(len(others), 'other fix', 'other fixes')}, {effect}"
