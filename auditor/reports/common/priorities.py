"""What to fix first: one entry for each cause, sorted by how directly it lets somebody change production."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Hashable, Iterable

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.analysis.plan_limits import Limit, add_limit, is_missing, remove_limit, select_limit
from auditor.model.control import SEVERITIES, Severity
from auditor.model.facts.services import ProductionPath, ProvenFix, Service
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.model.report import Finding, Report, Result
from auditor.readers.text.images import shorten_digests
from auditor.readers.text.regex import compile_lazily
from auditor.reports.common import same_fix, services, shared
from auditor.reports.common.assumptions import add_condition
from auditor.reports.common.stages import stages
from auditor.reports.common.tiers import TIERS, Tier, Tiers
from auditor.reports.common.words import join_similar, one_line, sentences, split_code
from auditor.words import join_words, plural

FIRST = 3
"""Number of entries that a first screen shows with their fixes."""
_MOST_NAMED = 3
_SENTENCE_END = compile_lazily(r"\.(?= [A-Z`]|$)")
_LIST = compile_lazily(r"`[^`]*`(?:,| and)? ?")
_EVENTS = compile_lazily(r" \([^/]*\)")
_PLACES = compile_lazily(r" \(here and in [\d,]+ more places?\)")
_ONE_JOB = compile_lazily(r"jobs:\n(  [\w-]+:)((?:\n    .*)+)\n?")
_THIRD_PARTY = "An action's owner can change production"
"""Why a finding of low severity is among the first."""
_OTHER = 5
"""Nearness of an entry that is on no proven path."""


class Priority(Struct):
    """A cause with its fix. `title`, `fix` and `effect` are on one line, without control characters."""

    number: int
    """Position, from 1."""
    tier: Tier
    severity: Severity
    """Highest severity of `results`."""
    title: str
    """The risk and its resource, without a full stop."""
    risk: str
    """A shorter title, without the resource."""
    result: Result
    finding: Finding
    """The message and location to show."""
    fix: str
    """What to change, as an instruction."""
    example: str
    """Text to paste."""
    effect: str
    """What the fix means for the number of people, as a sentence. Empty if nothing is proven."""
    results: list[Result]
    """All findings that the fix resolves, including `result`."""
    plan_limit: Limit = UNSET
    """Set if the GitHub plan does not offer the first step of `fix`, or may not offer one of its steps."""
    id: str = ""
    """Identifier that does not depend on wording, line numbers or ranking, such as `P-3fa91c07`."""
    service: str = ""
    """Repository, cluster or `organization` of `result`."""
    steps: list[int] = []
    """Numbers, from 1, of the proven fixes of the service that belong to the problem."""
    prerequisite: int | None = None
    """Number of the prerequisite, if the problem is all that the service lacks of it."""
    parts: list[Priority] = []
    """The separate edits, if there are several. The first one provides `result`, `finding` and `example`."""

    @property
    def enforced(self) -> bool:
        """Return whether the findings can affect the exit code. They are all enforced, or all advised."""
        return self.result.enforced

    @property
    def controls(self) -> list[str]:
        """Return the IDs of the controls, that of `result` first."""
        return list(dict.fromkeys(result.control for result in (self.result, *self.results)))

    @property
    def places(self) -> list[At]:
        """Return the locations, that of `finding` first."""
        findings = (finding for result in self.results for finding in result.findings)
        return list(dict.fromkeys(each.at for each in (self.finding, *findings) if each.at.source))


def rank(report: Report, results: Iterable[Result] | None = None, enforced: bool = True) -> list[Priority]:
    """Return the enforced findings by cause, the most important first. A fix that the GitHub plan does not offer is
    first only if there is no other. `results` replaces those of the report."""
    tiers, names = Tiers(report), _Names(report)
    failed = [r for r in (report.results if results is None else results) if r.status == "fail" and r.enforced == enforced]
    failed.sort(key=lambda result: (tiers.weigh(result), bool(result.assumed_jobs), shared.rank_in_control(result)))
    entries = [_describe(report, tiers, names, group) for group in same_fix.group(report, failed)]
    plans = [
        _Plan(report, names, entry, service, siblings)
        for siblings in group_by(entries, lambda entry: entry.result.container).values()
        for entry in siblings
        if (service := services.service_of(report, entry.result)) is not None
    ]
    nearness = {id(entry): plan.nearness(entry) for plan in plans for entry in plan.entries}

    def order(entry: Priority) -> tuple[object, ...]:
        near = nearness.get(id(entry), _OTHER)
        near = min(near, _OTHER - 1) if entry.severity == "critical" else near
        return tiers.position(entry.tier, entry.result), near, tiers.weigh(entry.result)[1:], -len(entry.results)

    entries = sorted((entry for entry in entries if entry.results), key=order)
    entries = _vary(report, entries, {id(plan.own): plan.control for plan in plans})
    if offered := next((index for index, entry in enumerate(entries) if not is_missing(entry.plan_limit)), 0):
        entries.insert(0, entries.pop(offered))
    for number, entry in enumerate(entries, 1):
        entry.number = number
    for plan in plans:
        plan.state_effect()
    return entries


def also_critical(entries: list[Priority]) -> list[Priority]:
    """Return the entries after the first three that are critical or let outsiders in. Those of a control that is not
    shown yet come first."""
    seen = Counter(entry.result.control for entry in entries[:FIRST])
    later = []
    for entry in entries[FIRST:]:
        if entry.severity == "critical" or entry.tier == "outsider":
            later.append((0 if entry.tier == "outsider" else seen[entry.result.control], entry))
            seen[entry.result.control] += 1
    return [entry for _, entry in sorted(later, key=lambda pair: pair[0])]


def _vary(report: Report, entries: list[Priority], controls: dict[int, str]) -> list[Priority]:
    """Return the entries with different problems in the first three, unless only minor entries could replace one. Two
    entries for outsiders can stay. `controls`: the controls of the fixes of services, by the `id` of their entries."""
    first: list[Priority] = []
    shown: set[Hashable] = set()
    for entry in entries:
        control = controls.get(id(entry)) or entry.result.control
        topic = report.controls[entry.result.control].prerequisite if entry.tier == "prerequisite" else control
        topics = {same_fix.GATED if control in same_fix.ABOUT_APPROVALS else topic, (entry.tier, entry.finding.at)}
        is_minor = entry.tier in ("prerequisite", "hygiene") and entry.severity in ("low", "medium")
        if (
            len(first) < FIRST
            and not is_minor
            and (shown.isdisjoint(topics) or (entry.tier, len(first)) == ("outsider", 1))
        ):
            first.append(entry)
            shown |= topics
    chosen = set(map(id, first))
    return [*first, *(entry for entry in entries if id(entry) not in chosen)]


class _Names:
    """Short names of resources."""

    def __init__(self, report: Report) -> None:
        repositories = [name for name, kind in report.containers.items() if kind == "repository"]
        endings = Counter(name.rpartition("/")[2] for name in repositories)
        self._repositories = {
            name: one_line(ending if endings[ending := name.rpartition("/")[2]] == 1 else name)
            for name in (repositories if len(repositories) > 1 else ())
        }

    @staticmethod
    def within(result: Result) -> str:
        """Return the name of a resource within its repository or cluster, "" for the repository or cluster itself."""
        rest = result.subject.removeprefix(result.container)
        name = rest[1:] if rest != result.subject and rest[:1] in ("", "#", "/", "@") else result.subject
        return shorten_digests(one_line(name.removeprefix("image/")))

    def title(self, risk: str, name: str, container: str) -> str:
        """Return "RISK: `job` in repository". The repository is named only if there are several."""
        where = " in ".join(filter(None, [name and f"`{name}`", self._repositories.get(container)]))
        return f"{risk}: {where}" if where else risk

    def suffix(self, container: str) -> str:
        """Return " in repository", or "" if there is only one."""
        return f" in {self._repositories[container]}" if container in self._repositories else ""


def _describe(report: Report, tiers: Tiers, names: _Names, group: same_fix.Group) -> Priority:
    result = group.results[0]
    control = report.controls[result.control]
    # The title is the risk of the first message that has one, so the location and the first fix are of this message.
    findings = sorted(result.findings, key=lambda each: (is_missing(each.plan_limit), not each.risk))
    findings = findings or [Finding(message="", at=At(source=""))]
    limited = dict.fromkeys((_plain_fix(each) or control.remediation, each.plan_limit) for each in findings)
    # In reports of older versions, the text to paste is a part of the fix.
    fixes = [split_code(text) for text, _ in limited]
    texts = [next((text.removesuffix(":") for kind, text in blocks if kind == "prose"), "") for blocks in fixes]
    example = findings[0].example or next((text for kind, text in fixes[0] if kind == "code"), "")
    if not findings[0].fix and len(control.remediation_examples) == 1:
        example = next(iter(control.remediation_examples.values()))
    name = names.within(result).partition("#")[0].partition("|")[0]
    risk = _THIRD_PARTY if tiers.admits_third_party(result) else shared.plain_headline(report, result)
    risk = add_condition(risk, result.assumed_jobs or ())
    fix, limit = _join_fixes(
        [(text, limit) for text, (_, limit) in zip(texts, limited, strict=True)],
        lambda text: _with_repeats(text, result, group.repeats) + _other_steps(group),
    )
    return Priority(
        number=0,
        tier=tiers.of(result),
        severity=max((shared.severity(report, other) for other in group.results), key=SEVERITIES.index),
        title=names.title(risk, "" if result.assumed_jobs and f"`{name}`" in risk else name, result.container),
        risk=risk,
        result=result,
        finding=findings[0],
        fix=fix,
        plan_limit=limit,
        example=_with_other_jobs(report, example, findings[0].at, group),
        effect="",
        results=group.results,
    )


def _plain_fix(finding: Finding) -> str:
    return remove_limit(finding.fix, finding.plan_limit)


def _join_fixes(fixes: list[tuple[str, Limit]], extend: Callable[[str], str] = str) -> tuple[str, Limit]:
    """Return the text and the limit of an entry. The steps that the plan does not offer are last, and state their limit
    once. `extend` adds to the text of the first steps."""
    parts: list[tuple[str, Limit]] = []
    for _, steps in sorted(group_by(fixes, lambda fix: is_missing(fix[1])).items()):
        text = sentences(join_similar([remove_limit(*step) for step in steps]))
        parts.append((text if parts else extend(text), select_limit(limit for _, limit in steps)))
    return " ".join(add_limit(*part) for part in parts), parts[0][1]


def _with_other_jobs(report: Report, example: str, at: At, group: same_fix.Group) -> str:
    """Return the YAML for a job together with that for the other jobs of its repository, one document for each file."""
    repeats = (other for other in group.repeats if other.container == group.results[0].container)
    others = [(each.at, each.example) for other in repeats for each in other.findings[:1]]
    if not others or not _ONE_JOB.fullmatch(example):
        return example
    files: dict[str, dict[str, str]] = {}
    for place, text in [(at, example), *others]:
        if (job := _ONE_JOB.fullmatch(text)) and (source := report.sources.get(place.source)):
            files.setdefault(one_line(source.uri), {}).setdefault(job[1], job[1] + job[2])
    documents = ([f"# {file}"] * (len(files) > 1) + ["jobs:", *jobs.values()] for file, jobs in files.items())
    return "\n---\n".join(map("\n".join, documents)) or example


def _other_steps(group: same_fix.Group) -> str:
    """Return the steps that only the approval gates of the other jobs need, such as moving their secrets. A step is not
    repeated for jobs and secrets that the fix already names."""
    first, text = group.results[0], ""
    if first.control != same_fix.GATED:
        return ""
    shown = {part for each in first.findings for part in _list_parts(one_line(_plain_fix(each)))}
    jobs = {_EVENTS.sub("", _Names.within(each)) for each in (first, *group.repeats)}
    for other in (other for other in group.repeats if other.container == first.container):
        steps = (step for each in other.findings for step in _SENTENCE_END.split(one_line(_plain_fix(each)))[1:])
        if new := [step for step in steps if any(part[1] not in jobs for part in _list_parts(step) - shown)]:
            text += f" For `{_Names.within(other)}`:{'.'.join(new)}."
            shown.update(*map(_list_parts, new))
    return text


def _list_parts(fix: str) -> set[tuple[str, str]]:
    """Return each sentence of a fix without its lists of names, once with each of these names."""
    steps = _SENTENCE_END.split(fix)
    return {(_LIST.sub("", step), name) for step in steps for name in step.split("`")[1::2] or [""]}


def without_count(fix: str) -> str:
    """Return the fix of an entry without the number of other places."""
    return _PLACES.sub("", fix)


def _with_repeats(fix: str, first: Result, repeats: list[Result]) -> str:
    """Return a fix with the other places that need it. Its first sentence counts them, because short formats show only
    this one. Names lack the pipeline or secret that they share with the first result."""
    place, _, detail = _Names.within(first).partition("#")
    pipeline = place[: place.rfind("/") + 1] if first.subject.startswith(f"{first.container}#") else ""
    names = []
    for other in repeats:
        other_place, _, other_detail = _Names.within(other).partition("#")
        parts = [other_detail] if other_detail != detail else []
        parts += [other_place.removeprefix(pipeline).partition("|")[0]] if other_place != place else []
        parts += [one_line(other.container)] if other.container != first.container else []
        names.append(" in ".join(f"`{part}`" for part in parts if part))
    others = list(filter(None, dict.fromkeys(names)))
    if not others:
        return fix
    counted = _SENTENCE_END.sub(f" (here and in {plural(len(others), 'more place')}).", fix, 1)
    if len(others) > _MOST_NAMED:
        others[_MOST_NAMED - 1 :] = [f"{len(others) - _MOST_NAMED + 1:,} more"]
    return f"{counted} Do the same for {join_words(others)}."


class _Plan:
    """The entries that contain the proven fixes of a service. The entry of the service keeps the fixes that no other
    finding requires. If there are none, its finding moves to the entry of the last fix."""

    def __init__(self, report: Report, names: _Names, own: Priority, service: Service, others: list[Priority]) -> None:
        self.own, self.entries, self._service = own, others, service
        candidates = sorted(others, key=lambda entry: entry.result.control != same_fix.GATED)
        self._fixes: dict[int, list[ProvenFix]] = {}
        self.steps: list[Priority] = []
        for fix in service.fixes:
            step = next((s for s in candidates if any(same_fix.includes(report, r, fix) for r in s.results)), own)
            self.steps += [] if id(step) in self._fixes else [step]
            self._fixes.setdefault(id(step), []).append(fix)
        fixes = self._fixes.get(id(own), [])
        self.control = fixes[0].control if fixes else ""
        self.steps = self.steps or [own]
        closing = (s for s in self.steps for fix in self._fixes.get(id(s), ()) if _closes(fix, service.paths[0]))
        self._first = next(closing, self.steps[0])
        if self._first.result.control == "branches.no_bypass" and service.paths[0].entry == "bypass":
            risk = f"{stages(service.paths[0], service)[0].title} can bypass the rules of a production branch"
            self._first.title = names.title(risk, names.within(self._first.result), own.result.container)
        if same_fix.is_open_to_outsiders(self._first.result) and service.open_paths:
            self._describe_outsiders(names, self._first)
        tier = own.tier
        for step in self.steps:
            is_outsider = any(_closes(fix, p) for fix in self._fixes.get(id(step), ()) for p in service.open_paths)
            is_first = step is self.steps[0]  # the fixes for outsiders are the first ones
            limit = tier if is_outsider or is_first else "one_person"
            step.tier = limit if step is own else min(step.tier, limit, key=TIERS.index)
        if service.fixes and not fixes:
            last = self.steps[-1]
            last.severity = max(last.severity, own.severity, key=SEVERITIES.index)
            last.results, own.results = [*last.results, own.result], []
        elif service.paths:
            self._describe_own(names, fixes)

    def _describe_own(self, names: _Names, fixes: list[ProvenFix]) -> None:
        """Show the path that the first fix closes, and the location of this fix."""
        own, path = self.own, self._path(self.own)
        own.title = self._title(names, path)
        own.finding = replace(own.finding, message=path.summary)
        if fixes:
            own.fix, own.plan_limit = _join_fixes([(one_line(fix.text), fix.plan_limit) for fix in fixes])
            own.finding = _move(own.finding, fixes[0].at)

    def _describe_outsiders(self, names: _Names, entry: Priority) -> None:
        """Show the path and the proven fixes, which name the input, instead of the messages on the same lines."""
        if fixes := self._fixes.get(id(entry)):
            others = [each for each in entry.result.findings if not any(each.at == fix.at for fix in fixes)]
            texts = {fix.text: fix.plan_limit for fix in fixes} | {
                each.fix: each.plan_limit for each in others if each.fix
            }
            entry.title = self._title(names, self._path(entry))
            entry.fix, entry.plan_limit = _join_fixes([(one_line(text), limit) for text, limit in texts.items()])

    def _path(self, entry: Priority) -> ProductionPath:
        """Return the proven path that the first fix of an entry closes, or else the cheapest path."""
        paths, fixes = self._service.paths, self._fixes.get(id(entry))
        closed = [path for path in paths if fixes and path.most and _closes(fixes[0], path)]
        # An input is a part of its job, so its fix also seems to close the other paths through this job.
        own = (path for path in closed if fixes and path.input and any(step.at == fixes[0].at for step in path.steps))
        return next(own, (closed or paths)[0])

    def _title(self, names: _Names, path: ProductionPath) -> str:
        who = path.outsider or ("One person" if path.most == 1 else services.describe_people(path.most))
        who = "A third party" if path.actor == "third_party" else who
        route = f"directly in cluster `{path.name}`" if path.type == "cluster" else f"through `{path.name}`"
        how = "with a machine account" if path.actor == "machine" else route
        own = self.own.result
        is_assumed = path.name in self._service.assumed_jobs
        how = "through it" if is_assumed and how == route else how
        jobs = [f"{own.container}#{path.name}"] if is_assumed else own.assumed_jobs or []
        return add_condition(one_line(f"{who} can change production {how}"), jobs) + names.suffix(own.container)

    def nearness(self, entry: Priority) -> int:
        """Return a sort key: the fix of the path that reports show, other findings on that path, then the other fixes."""
        if entry is self._first:
            return 0
        if any(
            result.control in path.closed_by and finding.at == path.at
            for path in self._service.paths[:1]
            for result in entry.results
            for finding in result.findings
        ):
            return 1
        return _OTHER if id(entry) not in self._fixes else 3 if entry is self.own else 2

    def state_effect(self) -> None:
        """State the effect in each entry, with the numbers of the other entries that it needs."""
        service = self._service
        for step in self.steps if service.fixes else ():
            last, others = service.fixes[-1], sorted(other.number for other in self.steps if other is not step)
            if len(others) > _MOST_NAMED:
                names = plural(len(others), "other fix", "other fixes")
            else:
                names = f"{'fix' if len(others) == 1 else 'fixes'} {join_words([str(number) for number in others])}"
            if any(is_missing(fix.plan_limit) for fix in service.fixes):  # the alternatives are not proven
                names = f"an upgrade and {names}" if others else "an upgrade"
            elif not others:
                names = ""
            if last.least > service.least:
                effect = f"a change needs {services.describe_interval(last.least, last.most)}"
                step.effect = f"With {names}, {effect}." if names else f"Then {effect}."
            else:
                who = "one person" if service.most == 1 else services.describe_people(service.most)
                step.effect = (
                    f"{f'With {names}, this' if names else 'This'} closes every confirmed path that needs only {who}."
                )


def _closes(fix: ProvenFix, path: ProductionPath) -> bool:
    """Return whether a fix changes a line or setting that a path uses."""
    return any(same_fix.contains(at, fix.at) for at in (path.at, *(step.at for step in path.steps)))


def _move(finding: Finding, at: At) -> Finding:
    """Return a finding with another location. It keeps its excerpt only if this contains the line."""
    moved = replace(finding, at=at)
    return (
        moved if at.source == finding.at.source and moved.quoted_line else replace(moved, excerpt=[], excerpt_start=0)
    )
