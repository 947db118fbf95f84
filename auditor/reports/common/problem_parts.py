"""Word the fixes of a problem. An instruction that several of its findings share is stated once."""

import re
from collections import Counter
from collections.abc import Callable, Hashable
from enum import IntEnum

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.analysis.plan_limits import Limit, add_limit, is_missing, remove_limit, select_limit
from auditor.model.control import PEOPLE_CONTROL, SEVERITIES, Severity
from auditor.model.facts.deliveries import name_delivery
from auditor.model.facts.services import ProductionPath
from auditor.model.ids import id_prefix, parent_of, split_id
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.model.report import Finding, Report, Result
from auditor.model.setting_change import REQUIREMENT_TYPES
from auditor.readers.text.images import shorten_digests
from auditor.reports.common import same_fix, shared
from auditor.reports.common.assumptions import add_condition
from auditor.reports.common.platform_limits import find_substitute
from auditor.reports.common.readiness import ASSUMED, name_rows, readiness_of
from auditor.reports.common.readiness.counts import list_services
from auditor.reports.common.repeated import mask_names, setting_of
from auditor.reports.common.service_plan import is_complete
from auditor.reports.common.tiers import Tier, Tiers
from auditor.reports.common.words import join_similar, one_line, sentences, split_code
from auditor.words import join_words, plural

_MOST_NAMED = 3
_SENTENCE_END = re.compile(r"\.(?= [A-Z`]|$)")
_LIST = re.compile(r"`[^`]*`(?:,| and)? ?")
_EVENTS = re.compile(r" \([^/]*\)")
_PLACES = re.compile(r" \(here and in [\d,]+ more places?\)")
_ONE_JOB = re.compile(r"jobs:\n(  [\w-]+:)((?:\n    .*)+)\n?")
_SENTENCE_START = re.compile(r"(?<=\.)\s+(?=[A-Z`])")
_THIRD_PARTY = "An action's owner can change production"
"""Why a finding of low severity is among the first."""


class Group(IntEnum):
    """The kinds of problems, in their order."""

    PATH = 1
    """Unreviewed code runs, or a proven path needs too few people. A repository's further paths are `SPECIFIC`, unless
    they admit outsiders."""
    SPECIFIC = 2
    """A specific line or setting is wrong."""
    MISSING = 3
    """A safeguard is absent altogether. The table of services already shows most of these."""
    MINOR = 4
    """The severity is low, or only another environment than production is affected."""
    GUESS = 5
    """The problem exists only if an assumed job deploys production."""


class Problem(Struct):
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
    """All findings that the fix or the fixes of `parts` resolve, including `result`."""
    plan_limit: Limit = UNSET
    """Set if the GitHub plan does not offer the first step of `fix`, or may not offer one of its steps."""
    id: str = ""
    """Identifier that does not depend on wording, line numbers or ranking, such as `P-3fa91c07b2`."""
    service: str = ""
    """Repository, cluster or `organization` that has the problem."""
    steps: list[int] = []
    """Numbers, from 1, of the steps of the service's plan that belong to the problem."""
    parts: list[Problem] = []
    """The separate edits, if there are several. The first one provides `result`, `finding` and `example`."""
    with_other_causes: list[Result] = []
    """Those of `results` that count the people of a service which has other paths too."""
    group: Group = Group.SPECIFIC
    path: ProductionPath | None = None
    """The proven path to production that the fix closes. None if an earlier step of the plan names this path."""
    path_message: str = ""
    """Who can take `path`, and how."""
    assumed_jobs: list[str] = []
    """IDs of the jobs that must deploy production for `message` to hold, although this is not proven."""

    @property
    def message(self) -> str:
        """Return what is wrong. All formats for people show this sentence after the number."""
        text = self.path_message or one_line(self.finding.message) or f"{self.title}."
        return add_condition(shorten_digests(text), self.assumed_jobs)

    @property
    def first_edit(self) -> Problem:
        """Return the part that provides the message."""
        return self.parts[0] if self.parts else self

    @property
    def short_fix(self) -> str:
        """Return the first sentence of the first fix."""
        return split_sentences(without_count(self.first_edit.fix))[0]

    @property
    def other_places(self) -> list[Finding]:
        """Return the first finding of each further resource that needs the first fix at another location."""
        results = (each for each in self.first_edit.results if each.control == self.result.control != PEOPLE_CONTROL)
        others = (each.findings[0] for each in results if each.findings and each.key != self.result.key)
        by_place = {(finding.at, finding.object_id): finding for finding in others}
        by_place.pop((self.finding.at, self.finding.object_id), None)
        return list(by_place.values())

    @property
    def own_results(self) -> list[Result]:
        """Return the findings that a waiver or baseline for the problem accepts."""
        return [result for result in self.results if result not in self.with_other_causes]

    @property
    def is_whole_plan(self) -> bool:
        """Return whether it is a problem of a cluster whose fix is the whole plan of some services."""
        return any(each.control == PEOPLE_CONTROL and each.container != self.result.container for each in self.results)

    @property
    def is_guess(self) -> bool:
        """Return whether the message holds only if an assumed job deploys production."""
        return bool(self.assumed_jobs)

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


class Names:
    """Short names of resources."""

    def __init__(self, report: Report) -> None:
        repositories = [name for name, kind in report.containers.items() if kind == "repository"]
        endings = Counter(name.rpartition("/")[2] for name in repositories)
        self._repositories = {
            name: one_line(ending if endings[ending := name.rpartition("/")[2]] == 1 else name)
            for name in (repositories if len(repositories) > 1 else ())
        }
        table = readiness_of(report)
        self._labels = name_rows(table)
        self._services = group_by(list_services(table), lambda row: row.counted)

    def deployed_from(self, repository: str) -> str:
        """Return "`pay`" for the only service that a repository can change, or else "from `repository`"."""
        rows = self._services.get(repository, [])
        if len(rows) == 1:
            return f"`{self._labels[rows[0].name].removesuffix(ASSUMED)}`"
        return f"from `{self._repositories.get(repository) or one_line(repository)}`"

    @staticmethod
    def within(result: Result) -> str:
        """Return the name of a resource within its repository or cluster, "" for the repository or cluster itself."""
        rest = result.subject.removeprefix(result.container)
        name = rest[1:] if rest != result.subject and rest[:1] in ("", "#", "/", "@") else result.subject
        return shorten_digests(one_line(name_delivery(name) or name.removeprefix("image/")))

    def title(self, risk: str, name: str, container: str) -> str:
        """Return "RISK: `job` in repository". The repository is named only if there are several."""
        where = " in ".join(filter(None, [name and f"`{name}`", self._repositories.get(container)]))
        return f"{risk}: {where}" if where else risk

    def suffix(self, container: str) -> str:
        """Return " in repository", or "" if there is only one."""
        return f" in {self._repositories[container]}" if container in self._repositories else ""


class _Part(Struct):
    """Findings with one instruction."""

    results: list[Result]
    repeats: list[Result]
    """Those of `results` for which the fix must be made again, with their own names."""


def list_parts(report: Report, tiers: Tiers, names: Names, group: same_fix.Group) -> list[Problem]:
    """Return an entry for each different instruction of a problem."""
    parts = []
    by_wording = group_by(group.results, lambda result: len(group.results) > 1 and _wording(report, result))
    for same in by_wording.values():
        edits = group_by(same, lambda result: tuple((each.at, each.whole_fix) for each in result.findings))
        repeats = same if setting_of(report, same[0]) else [results[0] for results in edits.values()]
        resolved = [other for result in same for other in group.resolved.get(result.key, ())]
        part = _describe(report, tiers, names, _Part([*same, *resolved], repeats[1:]))
        counted = (each for each in resolved if each.control == PEOPLE_CONTROL)
        others = [each for each in counted if not is_complete(report, each.subject)]
        parts.append(replace(part, id=group.id, service=group.service, with_other_causes=others))
    return parts


def _wording(report: Report, result: Result) -> Hashable:
    """Return a key that is equal for fixes that would read the same, except for the names of their resources."""
    if substitute := find_substitute(report, result):
        return substitute
    if result.control == same_fix.GATED and all(each.edit for each in result.findings):
        return tuple(bool(each.example) for each in result.findings)  # `_other_steps` adds what differs
    if result.findings and all(map(_adds_rules, result.findings)):
        return frozenset(each.whole_fix for each in result.findings)  # one ruleset can add several rules
    fixes = frozenset((each.risk, mask_names(each.fix, result.subject)) for each in result.findings)
    return setting_of(report, result) or (result.control, fixes)


def _adds_rules(finding: Finding) -> bool:
    """Return whether a finding has a command that adds rules."""
    return bool(finding.example) and any(each.type in REQUIREMENT_TYPES for each in finding.settings or ())


def join_parts(cause: same_fix.Cause, parts: list[Problem]) -> Problem:
    """Return the problem that consists of these parts, with the title of the first."""
    first = replace(parts[0])  # a copy, because sorting and numbering change the problem
    if len(parts) == 1:
        return first
    shown = parts if cause.kind == "branch" else [part for part in parts if part.steps] or parts[:1]
    fix, limit = first.fix, first.plan_limit
    if len(shown) > 1:
        fix, limit = join_fixes(list(dict.fromkeys((part.fix, part.plan_limit) for part in shown)))
    if remaining := len(parts) - len(shown):
        fix += f" This problem needs {plural(remaining, 'more edit')}."
    return replace(
        first,
        severity=max((part.severity for part in parts), key=SEVERITIES.index),
        fix=fix,
        plan_limit=limit,
        results=[result for part in parts for result in part.results],
        with_other_causes=[result for part in parts for result in part.with_other_causes],
        steps=sorted({number for part in parts for number in part.steps}),
        parts=parts,
    )


def _describe(report: Report, tiers: Tiers, names: Names, group: _Part) -> Problem:
    result = group.results[0]
    control = report.controls[result.control]
    # The title is the risk of the first message that has one, so the location and the first fix are of this message.
    findings = sorted(
        result.findings,
        key=lambda each: (not each.unaccepted, is_missing(each.plan_limit), bool(each.missing), not each.risk),
    )
    findings = findings or [Finding(message="", at=At(source=""))]
    limited = dict.fromkeys((_plain_fix(each) or control.remediation, each.plan_limit) for each in findings)
    # The text of a custom control can contain its example.
    fixes = [split_code(text) for text, _ in limited]
    texts = [next((text.removesuffix(":") for kind, text in blocks if kind == "prose"), "") for blocks in fixes]
    example = findings[0].example or next((text for kind, text in fixes[0] if kind == "code"), "")
    if not findings[0].fix and len(control.remediation_examples) == 1:
        example = next(iter(control.remediation_examples.values()))
    name = parent_of(names.within(result)).partition("|")[0]
    risk = _THIRD_PARTY if tiers.admits_third_party(result) else shared.plain_headline(report, result)
    risk = add_condition(risk, result.assumed_jobs or ())
    fix, limit = join_fixes(
        [(text, limit) for text, (_, limit) in zip(texts, limited, strict=True)],
        lambda text: _with_repeats(text, result, group.repeats) + _other_steps(group),
    )
    if substitute := find_substitute(report, result):
        fix, example = substitute, ""
    return Problem(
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
        assumed_jobs=result.assumed_jobs or [],
    )


def _plain_fix(finding: Finding) -> str:
    return remove_limit(finding.fix, finding.plan_limit)


def join_fixes(fixes: list[tuple[str, Limit]], extend: Callable[[str], str] = str) -> tuple[str, Limit]:
    """Return the text and the limit of an entry. The steps that the plan does not offer are last, and state their limit
    once. `extend` adds to the text of the first steps."""
    parts: list[tuple[str, Limit]] = []
    for _, steps in sorted(group_by(fixes, lambda fix: is_missing(fix[1])).items()):
        text = sentences(join_similar([remove_limit(*step) for step in steps]))
        parts.append((text if parts else extend(text), select_limit(limit for _, limit in steps)))
    return " ".join(add_limit(*part) for part in parts), parts[0][1]


def _with_other_jobs(report: Report, example: str, at: At, group: _Part) -> str:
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


def _other_steps(group: _Part) -> str:
    """Return the steps that only the approval gates of the other jobs need, such as moving their secrets. A step is not
    repeated for jobs and secrets that the fix already names."""
    first, text = group.results[0], ""
    if first.control != same_fix.GATED:
        return ""
    shown = {part for each in first.findings for part in _list_instructions(one_line(_plain_fix(each)))}
    jobs = {_EVENTS.sub("", Names.within(each)) for each in (first, *group.repeats)}
    for other in (other for other in group.repeats if other.container == first.container):
        steps = (step for each in other.findings for step in _SENTENCE_END.split(one_line(_plain_fix(each)))[1:])
        if new := [step for step in steps if any(part[1] not in jobs for part in _list_instructions(step) - shown)]:
            text += f" For `{Names.within(other)}`:{'.'.join(new)}."
            shown.update(*map(_list_instructions, new))
    return text


def _list_instructions(fix: str) -> set[tuple[str, str]]:
    """Return each sentence of a fix without its lists of names, once with each of these names."""
    steps = _SENTENCE_END.split(fix)
    return {(_LIST.sub("", step), name) for step in steps for name in step.split("`")[1::2] or [""]}


def split_sentences(fix: str) -> list[str]:
    """Return the sentences of a fix. Short formats show only the first."""
    return _SENTENCE_START.split(fix)


def without_count(fix: str) -> str:
    """Return the fix of an entry without the number of other places."""
    return _PLACES.sub("", fix)


def _with_repeats(fix: str, first: Result, repeats: list[Result]) -> str:
    """Return a fix with the other places that need it. Its first sentence counts them, because short formats show only
    this one. Names lack the pipeline or secret that they share with the first result."""
    place, detail = split_id(Names.within(first))
    pipeline = place[: place.rfind("/") + 1] if first.subject.startswith(id_prefix(first.container)) else ""
    names = []
    for other in repeats:
        other_place, other_detail = split_id(Names.within(other))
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
