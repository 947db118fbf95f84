"""Read the deployments to production with their approvals. Approvals take one request for each workflow run, so they are
not requested for settled deployments and for runs that GitHub has deleted."""

from collections.abc import Iterator
from contextlib import suppress
from functools import partial

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.scope.services import get_process
from auditor.collectors.github import environments, moment
from auditor.collectors.github.accounts.people import People
from auditor.collectors.github.deployments import Draft, add_commits, add_run, previous_commit, records
from auditor.collectors.github.deployments.ancestry import Ancestry
from auditor.collectors.github.deployments.gates import Gate
from auditor.collectors.github.deployments.grouping import Group, group_records
from auditor.collectors.github.deployments.runs import Runs
from auditor.collectors.github.register.commits import Commits
from auditor.collectors.github.register.requests import Interrupted, explain
from auditor.collectors.github.register.retention import Retention
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.texts import find_digest
from auditor.model.evidence import Period
from auditor.model.facts.hosting import Environment
from auditor.model.ids import join_id
from auditor.model.readings import Base, Coverage, DeploymentApprover, DeploymentRecord, Reading, Unread, Wanted
from auditor.readers.http.errors import RequestError

SOURCE = "GitHub's deployments"
APPROVALS_SOURCE = "GitHub's workflow runs"
MAX_PRECEDENTS = 3
"""Number of settled deployments that are read to prove that an environment had reviewers before an unapproved one."""
BASE_DAYS = 90
"""For at least this many days, the history is searched for the changes that a deployed commit contains."""
_BYPASSES = {
    "outside": "was recorded without a workflow run, so it had no approval",
    "rejected": "started although a reviewer had rejected it",
    "unapproved": "started without the approval of a required reviewer",
}


def read(repository: GithubRepository, wanted: Wanted, retention: Retention, graph: Commits) -> Reading:
    """Return the deployments since `wanted.start`, oldest first, except settled ones."""
    reader = _Reader(repository, wanted, retention, graph)
    deployments: list[DeploymentRecord] = []
    start, unread = wanted.start, None
    try:
        has_records = records.has_records(repository)
        listed = {fact.name: fact for _, fact in environments.list_facts(repository)} if has_records else {}
        for name in records.list_environments(repository) if has_records else ():
            deployments += reader.read_environment(listed.get(name) or _build_environment(repository, name))
        unclear = [name for name, environment in listed.items() if environment.production is None]
        if unclear and not reader.has_production:
            start, unread = "", explain(repository, "The deployments", environments.undeclared_error(unclear[0]))
    except RequestError as error:
        start, unread = "", explain(repository, "The deployments", error)
    coverage = [
        Coverage(topic="deployments", source=SOURCE, start=start, unread=unread, has_earlier=reader.has_earlier)
    ]
    if start and start < retention.certain_start:
        start, unread = retention.certain_start, retention.explain_start("approvals of deployments")
    coverage.append(Coverage(topic="deployment approvals", source=APPROVALS_SOURCE, start=start, unread=unread))
    return Reading(
        repository=repository.name,
        account_ids=dict(sorted(reader.account_ids.items())) or UNSET,
        read_at=retention.now,
        deployments=sorted(deployments, key=lambda deployment: deployment.when),
        coverage=coverage,
    )


def _build_environment(repository: GithubRepository, name: str) -> Environment:
    """Return an environment that has no required reviewers, and that `scope` does not list."""
    at = repository.environment_pages[0].at()
    return Environment(at=at, origin="live", name=name, production=False, reviews=[], administrators_bypass=False)


class _Reader:
    """Reads the deployments of one repository with the logic of ordinary audits."""

    def __init__(self, repository: GithubRepository, wanted: Wanted, retention: Retention, graph: Commits) -> None:
        self._repository, self._wanted, self._retention = repository, wanted, retention
        self._period = Period(start=wanted.start, end=retention.now)
        self._runs = Runs(repository, self._period)
        self._graph = graph
        self._ancestry = Ancestry(repository)
        self._is_reviewed = get_process(repository.api.context.scope, repository.name) == "reviewed"
        self.has_production = False
        """Whether one of the environments is known to be production."""
        self.has_earlier = False
        """Whether one of the environments has a deployment before the time to read."""
        self.account_ids: dict[str, int] = {}
        """Login of each approver -> the ID of the account."""

    def read_environment(self, environment: Environment) -> Iterator[DeploymentRecord]:
        """Yield the deployments to an environment that are not settled. If only its name suggests production, the
        records of jobs are omitted. Raises RequestError."""
        listed = records.read(self._repository, environment.name, self._period, with_payload=True)
        if listed.error is not None:
            raise listed.error
        unsettled = [group for group in group_records(listed.entries) if self._is_wanted(group)]
        self._runs.load(
            {group.first.run: group.started for group in unsettled if group.first.run and self._is_kept(group)}
        )
        groups = group_records([self._runs.verify_link(record) for record in listed.entries])
        if environment.production or self._repository.service is not None:
            self.has_production = True
        else:
            groups = [group for group in groups if self._runs.find_maker(group.first) == "other"]
            self.has_production |= bool(groups)
        drafts = {number: Draft(group) for number, group in enumerate(groups) if self._is_wanted(group)}
        self.has_earlier |= any("" < group.started < self._wanted.start for group in groups)
        since = min(self._wanted.start, moment(self._retention.now, days_before=BASE_DAYS))
        bases = self._graph.find_bases(dict.fromkeys(draft.group.first.commit for draft in drafts.values()), since)
        gate = Gate(environment, People(self._repository))
        for number, draft in reversed(drafts.items()):  # the history of the latest commit contains the earlier ones
            if self._is_kept(draft.group):
                add_commits(draft, previous_commit(groups, number), self._graph, is_first=listed.is_all)
        for number, draft in drafts.items():
            if self._is_kept(draft.group):
                self._add_run(draft, gate, groups[:number])
            yield self._add_origin(self._build_record(environment, draft, bases[draft.group.first.commit]), draft.group)

    def _add_run(self, draft: Draft, gate: Gate, earlier: list[Group]) -> None:
        """Add the approvals. If there are none, it depends on earlier deployments whether the gate was bypassed."""
        group = draft.group
        if group.first.run:
            self._runs.load({group.first.run: group.started})
        add_run(draft, self._repository, self._runs, gate)
        if draft.values.get("approvals") != [] or draft.values.get("bypass", "outside") != "outside":
            return
        settled = [other for other in earlier if other.first.run and not self._is_wanted(other)]
        same_commit = [other for other in settled if other.first.commit == group.first.commit]
        for other in filter(self._is_kept, [*same_commit[-1:], *settled[-MAX_PRECEDENTS:]]):
            self._remember(gate, other)
        draft.errors.pop("bypass", None)
        draft.values.pop("bypass", None)
        add_run(draft, self._repository, self._runs, gate)

    def _remember(self, gate: Gate, group: Group) -> None:
        try:
            reviews = self._runs.reviews(group.first.run, gate.environment)
        except RequestError:
            return
        name = gate.environment.name.lower()
        gate.remember(group, [review for review in reviews if review.environment.lower() == name])

    def _build_record(self, environment: Environment, draft: Draft, bases: dict[str, Base]) -> DeploymentRecord:
        group, approvals = draft.group, draft.values.get("approvals")
        approvers = None
        if approvals:
            with suppress(RequestError):  # the responses were read for the approvals
                reviews = self._runs.reviews(group.first.run, environment)
                self.account_ids |= {review.by: review.account_id for review in reviews if review.account_id}
        if approvals is not None:
            approvers = [
                DeploymentApprover(
                    by=approval.by,
                    machine=approval.machine,
                    author=approval.author,
                    started=self._repository.accounts.is_among(approval.by, draft.values["started_by"]),
                )
                for approval in approvals
            ]
        return DeploymentRecord(
            id=self._identity(group),
            product="GitHub Actions",
            environment=environment.name,
            commit=group.first.commit,
            bases=bases,
            when=group.started,
            outcome=group.outcome,
            digest=find_digest("\n".join(record.payload for record in group.records)),
            required=1 if environment.reviews else 0,
            approvers=approvers,
            one_of=draft.values.get("one_of", False),
            bypass=_BYPASSES.get(draft.values.get("bypass", ""), ""),
            unread=self._explain(draft),
            page=draft.values.get("run") or self._repository.page(records.PAGE),
        )

    def _add_origin(self, record: DeploymentRecord, group: Group) -> DeploymentRecord:
        """Add what made a deployment, and where its commit is. Under `gated`, a known job needs no further request."""
        maker = self._runs.find_maker(group.first)
        record = replace(record, creator=UNSET if maker == "job" else group.first.creator if maker else None)
        try:
            for name in self._repository.production_branches:
                if time := self._graph.find_merge_time(record.commit, name):
                    self._repository.merge_times[name, record.commit] = time
            branches = self._ancestry.list_candidates(record.commit, record.when)
            if any(record.commit in self._graph.of_branch(name) for name in branches):
                return replace(record, ancestry="branch")
            if maker == "job" and record.approvers == []:
                record = replace(record, unknown_workflow=self._find_unknown_workflow(group) or UNSET)
            if maker == "job" and not self._is_reviewed and not record.unknown_workflow:
                return record
            if self._ancestry.list_branches(record.commit, record.when):
                return replace(record, ancestry="branch")
            return replace(record, ancestry="tag" if self._ancestry.has_protected_tag(record.commit) else "none")
        except RequestError as error:
            return replace(record, ancestry=explain(self._repository, "Its branches and tags", error))
        except Interrupted as stop:
            if stop.error.unrecorded:  # a recording that lacks these responses keeps its results
                return record
            raise

    def _find_unknown_workflow(self, group: Group) -> str:
        """Return the workflow of a deployment if the default branch does not contain it. Raises RequestError."""
        repository = self._repository
        name = self._runs.run(group.first.run).workflow if group.first.run else ""
        if not name:
            return ""
        read = partial(repository.get, f"/git/trees/{repository.head}", needs="Contents: read", recursive=1)
        tree = repository.once("whole tree", read).value
        is_known = tree.get("truncated") or any(entry["path"] == f".github/workflows/{name}" for entry in tree["tree"])
        return "" if is_known else name

    def _explain(self, draft: Draft) -> Unread | None:
        """Return why the approvals or the bypass are unknown. Raises Interrupted for a temporary error."""
        group = draft.group
        reasons = {name: explain(self._repository, "The approvals", error) for name, error in draft.errors.items()}
        is_expired = group.first.created < self._retention.certain_start and "started_by" not in draft.values
        if is_expired and not any(error.status == 403 for error in draft.errors.values()):
            return self._retention.explain("the approvals of the deployment", group.first.created)
        if "approvals" not in reasons and (error := draft.errors.get("bypass")):
            return Unread(reason=error.reason, hint=error.hint)
        return reasons.get("approvals")

    def _identity(self, group: Group) -> str:
        return join_id(self._repository.name, f"deployments/{group.first.number}")

    def _is_wanted(self, group: Group) -> bool:
        is_in_period = self._wanted.start <= group.started <= self._retention.now
        return is_in_period and self._identity(group) not in self._wanted.settled_deployments

    def _is_kept(self, group: Group) -> bool:
        return group.started >= self._retention.start
