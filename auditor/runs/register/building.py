"""Build the register of a period from the readings. The result depends on neither the clock nor the network."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import partial
from heapq import nsmallest
from typing import Literal, get_args

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.independence import ReviewRules
from auditor.model.accounts import AccountIndex
from auditor.model.assessment import Sample
from auditor.model.configuration import Scope
from auditor.model.control import BYPASS_CONTROL
from auditor.model.facts.hosting import UNKNOWN_ACCOUNT
from auditor.model.ids import join_id
from auditor.model.layout import Feature
from auditor.model.readings import ChangeRecord, Reading
from auditor.model.register import (
    Completeness,
    Contradiction,
    MarkedChange,
    Register,
    RegisterService,
    RegisterSettings,
    Row,
    RowRelease,
    RowStatus,
    TestName,
    TestResult,
)
from auditor.model.renames import rename_in_scope
from auditor.policy.waivers import ChangeAccounts
from auditor.runs.assessment.sampling import sample_order
from auditor.runs.register import imports, intervals
from auditor.runs.register.ancestry import AncestryTest
from auditor.runs.register.approvals import evaluate_approvals, find_authorship
from auditor.runs.register.checks import drop_disproved, evaluate_checks, required_results
from auditor.runs.register.completeness import compare_sources, find_reach
from auditor.runs.register.deployments import DeploymentTest
from auditor.runs.register.facts import Branch, Change, Repository, change_key, combine
from auditor.runs.register.identities import Identities
from auditor.runs.register.marks import Marker
from auditor.runs.register.processes import Declarations
from auditor.runs.register.requests import Tickets
from auditor.runs.register.rules import RuleHistory, describe_rules
from auditor.runs.register.shipping import Listing, Shipping
from auditor.runs.register.waivers import Waivers

SAMPLE_NAME = "changes"
"""The name in the sort key of the sample, in place of a control."""


def build_register(
    readings: Sequence[Reading],
    settings: RegisterSettings,
    *,
    organization: str,
    start: str,
    end: str,
    sample: Sample | None = None,
    notices: Sequence[str] = (),
    lacks: Collection[Feature] = (),
) -> Register:
    """Return the register from the date `start` to the date `end`. An empty date stands for the first or the last one
    that was read. `lacks`: the rules that the release of a bundle did not have.
    Raises ConfigurationError if a pattern cannot be searched."""
    own = imports.select_own(readings)
    build = partial(_build, settings, organization, start, end, sample, notices, lacks=lacks)
    return build(own) if len(own) == len(readings) else imports.disclose(build(readings), build(own), readings)


def _build(
    settings: RegisterSettings,
    organization: str,
    start: str,
    end: str,
    sample: Sample | None,
    notices: Sequence[str],
    readings: Sequence[Reading],
    *,
    lacks: Collection[Feature],
) -> Register:
    times = [reading.read_at for reading in imports.select_own(readings)]
    last_read_at = max(times, default="")
    start, end = find_dates(readings, start, end)
    period = intervals.of_dates(start, end)
    tickets, people = Tickets(settings, readings), AccountIndex(settings.people, settings.machine_accounts)
    review_rules = ReviewRules(people, settings.standard, "agents" not in lacks)
    identities = Identities(readings, settings.renamed)
    scope = rename_in_scope(Scope(services=settings.services), identities.former_names)
    settings = replace(settings, services=scope.services)
    waivers = Waivers(settings, last_read_at[:10] or end, identities.list_former_subjects)
    repositories = combine(readings, settings.renamed, tickets.in_description, people, lacks)
    marker = Marker(settings.emergency, repositories, people, waivers)
    rows: list[Row] = []
    marked: dict[str, MarkedChange] = {}
    completeness: list[Completeness] = []
    contradictions: list[Contradiction] = []
    services: list[RegisterService] = []
    for repository in repositories:
        declarations = Declarations(settings, repository)
        first, last = tested_period = declarations.select_tested(period)
        if tested_period != period and first == last:
            services += filter(None, [declarations.summarize([], period)])
            continue
        own: dict[tuple[str, str], Row] = {}
        for name, branch in sorted(repository.branches.items()) or [("", Branch())]:
            builder = _RowBuilder(repository, name, branch, declarations, tickets, review_rules, waivers, lacks)
            indexes = [i for i, change in enumerate(builder.line) if first <= change.record.merged_at < last]
            for index in indexes:
                row, mark = builder.build(index, marker)
                own[name, change_key(builder.line[index].record)] = row
                if mark is not None:
                    marked[row.id] = mark
            records = [builder.line[index].record for index in indexes]
            completeness.append(compare_sources(repository.name, name, branch, records, tested_period, last_read_at))
        contradictions += _assign_conflicts(repository, own, period)
        rows += [*own.values(), *AncestryTest(repository, declarations, waivers).list_rows(period)]
        services += filter(None, [declarations.summarize(list(own.values()), period)])
    tested = {entry.repository for entry in completeness}
    contradicted = {contradiction.row for contradiction in contradictions}
    sampled = _draw_sample(rows, sample) if sample is not None else set()
    rows.sort(key=lambda row: row.merged_at)
    return Register(
        organization=organization,
        start=start,
        end=end,
        first_read_on=min(times, default="")[:10],
        last_read_on=last_read_at[:10],
        ticket_pattern=settings.ticket,
        standard_authors=settings.standard,
        emergency_pattern=settings.emergency,
        rows=[
            replace(row, status="fail" if row.id in contradicted else row.status, sampled=row.id in sampled)
            for row in rows
        ],
        marked=[marked[row.id] for row in rows if row.id in marked],
        completeness=completeness,
        sources=[reach for each in repositories if each.name in tested for reach in find_reach(each, period)],
        contradictions=contradictions,
        notices=list(notices),
        sample=sample,
        services=services or UNSET,
    )


def find_dates(readings: Sequence[Reading], start: str, end: str) -> tuple[str, str]:
    """Return the first and the last date of a register. An empty one becomes the first or last one that was read.
    Imported readings add no changes, so they do not count."""
    own = imports.select_own(readings)
    times = [reading.read_at for reading in own]
    starts = [span.start for reading in own for span in reading.spans]
    start = (start or min(starts or times, default=end or "1970-01-01"))[:10]
    return start, (end or max([*times, start]))[:10]


def _draw_sample(rows: list[Row], sample: Sample) -> set[str]:
    identities = (row.id for row in rows)
    return set(nsmallest(sample.size, identities, key=lambda row: sample_order(sample.seed, SAMPLE_NAME, row)))


def _assign_conflicts(
    repository: Repository, rows: Mapping[tuple[str, str], Row], period: intervals.Interval
) -> Iterator[Contradiction]:
    """Yield the contradictions that concern the rows or other events of the period. `rows`: by branch and `change_key`."""
    for conflict in repository.conflicts.values():
        branches = [conflict.branch] if conflict.branch else list(repository.branches)
        keys = [(name, repository.branches[name].owners.get(conflict.commit, conflict.commit)) for name in branches]
        identities = [rows[key].id for key in keys if key in rows]
        for identity in identities:
            yield Contradiction(row=identity, message=conflict.message, found_on=conflict.found_at[:10])
        if not identities and period[0] <= conflict.when < period[1]:
            message = f"{repository.name}: {conflict.message}"
            yield Contradiction(row="", message=message, found_on=conflict.found_at[:10])


class _RowBuilder:
    """Builds the rows of a branch."""

    def __init__(
        self,
        repository: Repository,
        name: str,
        branch: Branch,
        declarations: Declarations,
        tickets: Tickets,
        review_rules: ReviewRules,
        waivers: Waivers,
        lacks: Collection[Feature],
    ) -> None:
        self.line = branch.line()
        self._repository, self._name, self._branch = repository.name, name, branch
        self._tickets, self._review_rules, self._waivers = tickets, review_rules, waivers
        self._rules = RuleHistory(branch, lacks)
        self._shipping = Shipping(repository, branch, self.line)
        self._releases = Listing(repository, "releases")
        self._deployments = DeploymentTest(repository, declarations, review_rules.accounts, waivers)
        self._declarations = declarations

    def build(self, index: int, marker: Marker) -> tuple[Row, MarkedChange | None]:
        """Return the row of the change with this index in `line`, and its mark if it has one."""
        change = self.line[index]
        record, approvals = change.record, change.record.approvals
        history = self._rules.select(record.merged_at)
        rules = drop_disproved(history.of_change(record), record.checks)
        routes = self._shipping.deployments(index)
        review_control = "duties.changes_reviewed" if record.number else "duties.no_direct_pushes"
        authorship = find_authorship(record, self._review_rules)
        results = evaluate_approvals(change, self._review_rules, authorship)
        review = [self._waive(result, review_control, record) for result in results]
        deployed = self._deployments.evaluate(record, routes, review)
        bypass = self._branch.bypasses.get(record.commit)
        tests: dict[TestName, TestResult] = {
            "requested": self._tickets.evaluate(change),
            "approved": review[0],
            "approved_as_merged": review[1],
            "tested": evaluate_checks(change, rules),
            "under_rule": history.evaluate(rules, record.merged_at, bypass),
            "deployed_with_approval": deployed.result,
        }
        if bypass is not None or rules.required:  # only a bypass merges a change without its required checks
            tests["tested"] = self._waivers.apply(
                tests["tested"], [BYPASS_CONTROL], self._subject(record), record.merged_at
            )
        tests = self._waivers.apply_to_row(self._row_id(record), record.merged_at, tests)
        release, digest, release_doubt = self._find_release(index, change)
        doubts: dict[Literal["release", "deployment"], str] = {"release": release_doubt, "deployment": deployed.unknown}
        deployments = [route.first.record for route in routes if route.first is not None]
        digests = [deployment.digest for deployment in deployments]
        statuses = {result.status for result in tests.values()}
        row = Row(
            id=self._row_id(record),
            repository=self._repository,
            branch=self._name,
            number=record.number,
            commit=record.commit,
            title=record.request.title if record.request is not None else None,
            page=record.page,
            tickets=self._tickets.of_change(record),
            contributors=approvals.contributors if approvals is not None else None,
            reviews=[*approvals.reviews, *record.late_reviews] if approvals is not None else None,
            merged_by=record.merged_by,
            merged_at=record.merged_at,
            checks=required_results(record.checks, rules),
            rule=describe_rules(rules),
            release=release,
            digest=next(filter(None, [digest, *digests]), ""),
            deployments=deployed.deployments,
            unknown={what: reason for what, reason in doubts.items() if reason},
            tests=tests,
            status=next((status for status in get_args(RowStatus) if status in statuses), "pass"),
            origin=change.origin(),
            process="reviewed" if self._declarations.find_process(record.merged_at).name == "reviewed" else UNSET,
            unrecorded_system=deployed.unrecorded_system or UNSET,
            program_writers=authorship.program_writers or UNSET,
            program_approvers=self._review_rules.list_program_approvers(approvals.reviews if approvals else ())
            or UNSET,
        )
        gated = [deployment for deployment in deployments if not self._declarations.find_system(deployment)]
        return row, marker.mark(row, record, self._subject(record), rules, bypass, gated)

    def _row_id(self, record: ChangeRecord) -> str:
        """Return the ID of a row. A force push can return to the commit of another row, so its ID contains the time."""
        if record.number:
            return join_id(self._repository, str(record.number))
        return self._subject(record) + (f"/{record.merged_at}" if record.entered == "force push" else "")

    def _subject(self, record: ChangeRecord) -> str:
        """Return the ID of the fact `change`."""
        return f"{self._repository}@{self._name}/{record.commit[:12]}"

    def _waive(self, result: TestResult, control: str, record: ChangeRecord) -> TestResult:
        if result.status != "fail":
            return result
        people = record.approvals.contributors if record.approvals is not None else []
        accounts = [person.name if person.has_account else UNKNOWN_ACCOUNT for person in people]
        if not record.number:
            accounts.append(record.merged_by or UNKNOWN_ACCOUNT)
        approvers = self._review_rules.list_program_approvers(
            review
            for review in (record.approvals.reviews if record.approvals is not None else ())
            if review.current and review.when <= record.merged_at
        )
        subject = self._subject(record)
        return self._waivers.apply(
            result, [control], subject, record.merged_at, {subject: ChangeAccounts(accounts, approvers)}
        )

    def _find_release(self, index: int, change: Change) -> tuple[RowRelease | None, str, str]:
        """Return the first release of a change and its digest, or why it is unknown whether there is one."""
        route, merged_at = self._shipping.releases.get(index), change.record.merged_at
        if route is not None and route.first is not None:
            release, seen = route.first
            if gap := self._releases.find_gap(merged_at, release.published):
                return None, "", gap
            origin = seen.origin(release.published, "GitHub's releases")
            return RowRelease(tag=release.tag, page=release.page, origin=origin), release.digest, ""
        if route is not None and route.uncertain:
            tag = route.uncertain[0][0].tag
            reason = "Its commit is not among the commits that were read from this branch."
            return None, "", f"Release `{tag}` may contain the change. {reason}"
        return None, "", self._releases.find_gap(merged_at)
