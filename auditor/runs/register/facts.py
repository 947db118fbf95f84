"""Combine the readings of each repository. The first known value of a fact remains, and a different one is a
contradiction."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.model.accounts import AccountIndex
from auditor.model.control import Process
from auditor.model.ids import join_id, local_name
from auditor.model.layout import Feature
from auditor.model.readings import (
    BranchRules,
    BypassRecord,
    ChangeRecord,
    Coverage,
    DeploymentRecord,
    Reading,
    ReleaseRecord,
    Review,
    Span,
    Unread,
)
from auditor.model.register import Origin, RowDeployment
from auditor.model.run import READINGS_FILE
from auditor.readers.text.times import seconds_between
from auditor.runs.register import differences
from auditor.runs.register.accounts import AccountComparison, AccountIds, KnownAccounts
from auditor.runs.register.differences import Difference, Part, TicketSearch
from auditor.runs.register.identities import with_current_names
from auditor.runs.register.intervals import DAY
from auditor.runs.register.patterns import add_patterns

PARTS: tuple[Part, ...] = ("request", "approvals", "checks")
OBSERVED_WITHIN = 7 * DAY
"""Maximum seconds from an event to the reading that observes it."""
_DELAY = 600
"""Seconds for which a new change can be missing from GitHub's responses."""


class Seen(Struct, frozen=True):
    """The reading in which a value was first known."""

    at: str
    since: str
    """Time of the first reading of the repository."""
    is_imported: bool = False
    account_ids: AccountIds = {}

    def origin(self, event: str, source: str) -> Origin:
        """Return how the value of an event at this time is known."""
        if self.is_imported:
            return Origin(how="reconstructed", on=self.at[:10], source=f"{source}, as saved in {READINGS_FILE}")
        is_observed = (
            self.since < self.at and self.since <= event and seconds_between(event, self.at) <= OBSERVED_WITHIN
        )
        return Origin(how="observed" if is_observed else "reconstructed", on=self.at[:10], source=source)


class Change(Struct):
    """A change with the first known value of each part."""

    record: ChangeRecord
    seen: Seen
    parts: dict[Part, Seen]
    latest: ChangeRecord
    """The record that was compared last."""

    def origin(self, part: Part | None = None) -> Origin:
        """Return how a part, or the change itself, is known."""
        source = "GitHub's pull requests" if self.record.number else "GitHub's commits and activity"
        seen = self.seen if part is None else self.parts.get(part, self.seen)
        return seen.origin(self.record.merged_at, "GitHub's check runs" if part == "checks" else source)


class Deployment(Struct):
    """A deployment with its first known approvals."""

    record: DeploymentRecord
    seen: Seen
    approvals_seen: Seen
    last_read_at: str

    @property
    def source(self) -> str:
        return "gocdnext's deployments" if self.record.product == "gocdnext" else "GitHub's deployments"

    @property
    def has_ended(self) -> bool:
        """Return whether it was read so long after its start that no further job of its run is expected."""
        return self.record.outcome != "running" and seconds_between(self.record.when, self.last_read_at) > DAY

    def to_row(self, system: str) -> RowDeployment:
        """Return the deployment as part of a row. `system`: the other system that made it, or ""."""
        record = self.record
        names = None if record.approvers is None else list(dict.fromkeys(entry.by for entry in record.approvers))
        return RowDeployment(
            environment=record.environment,
            when=record.when,
            approvers=names,
            page=record.page,
            origin=self.seen.origin(record.when, self.source),
            system=system or UNSET,
        )


class Conflict(Struct, frozen=True):
    """A contradiction, before it is assigned to a row."""

    message: str
    found_at: str
    when: str
    """Time of the event."""
    commit: str = ""
    """The commit, or the `change_key` if `branch` is set."""
    branch: str = ""
    """Empty for all branches that contain the commit."""


class Branch(Struct):
    """What is known about a production branch."""

    changes: dict[str, Change] = {}
    """By `change_key`."""
    owners: dict[str, str] = {}
    """Commit -> the key of its change."""
    spans: list[tuple[Span, Seen]] = []
    rules: list[tuple[BranchRules, Seen]] = []
    bypasses: dict[str, BypassRecord] = {}
    """By commit."""
    by_month: dict[str, list[str]] = {}

    def line(self) -> list[Change]:
        """Return the changes, oldest first."""
        return sorted(self.changes.values(), key=lambda change: change.record.merged_at)


class Repository:
    """What is known about a repository."""

    def __init__(self, name: str, find_tickets: TicketSearch, accounts: KnownAccounts) -> None:
        self.name = name
        self.branches: dict[str, Branch] = defaultdict(Branch)
        self.releases: dict[str, tuple[ReleaseRecord, Seen]] = {}
        self.deployments: dict[str, Deployment] = {}
        self.coverage: list[tuple[Coverage, Seen]] = []
        self.conflicts: dict[tuple[str, ...], Conflict] = {}
        self.processes: dict[str, Process | None] = {}
        """Time of each reading -> the declared process."""
        self.production_until = ""
        """Time of the last reading without `production: false`. Empty if there is none."""
        self._find_tickets = find_tickets
        self._accounts = accounts
        self._holders: dict[str, tuple[int, Seen]] = {}
        """Each name in lower case -> the ID of the repository that was last read under it."""
        self._since = ""

    def add(self, reading: Reading, read_as: str) -> None:
        """Add a reading that was stored after the others. `read_as`: the name of the repository at that time."""
        self._since = min(self._since or reading.read_at, reading.read_at)
        seen = Seen(reading.read_at, self._since, account_ids=reading.account_ids or {})
        self._accounts.add(seen.account_ids)
        if reading.repository_id:
            self._add_id(read_as, reading.repository_id, seen)
        self.processes[reading.read_at] = reading.process or None
        if reading.production is not False:
            self.production_until = max(self.production_until, reading.read_at)
        for span in reading.spans:
            self._add_span(span, seen)
        for rules in reading.rules:
            self.branches[rules.branch].rules.append((rules, seen))
        for bypass in reading.bypasses:
            self.branches[bypass.branch].bypasses.setdefault(bypass.commit, bypass)
        for release in reading.releases:
            self._add_release(release, seen)
        for deployment in reading.deployments:
            self._add_deployment(deployment, seen)
        self.coverage += [(coverage, seen) for coverage in reading.coverage]

    def supplement(self, reading: Reading) -> None:
        """Take the values from an imported reading that the other readings lack."""
        seen = Seen(reading.read_at, self._since, is_imported=True)
        for span in reading.spans:
            changes = self.branches.get(span.branch, Branch()).changes
            for record in span.changes:
                if (change := changes.get(change_key(record))) and change.record.number == record.number:
                    change.record = _complete(change.record, record)
                    change.parts = {part: seen for part in PARTS if getattr(record, part) is not None} | change.parts
        for rules in reading.rules:
            self.branches.get(rules.branch, Branch()).rules.append((rules, seen))
        for bypass in reading.bypasses:
            self.branches.get(bypass.branch, Branch()).bypasses.setdefault(bypass.commit, bypass)
        for deployment in reading.deployments:
            known = self.deployments.get(self._rename(deployment).id)
            if known is not None and known.record.approvers is None and deployment.outcome != "running":
                known.record, known.approvals_seen = _with_approvals(known.record, deployment), seen

    def _add_id(self, name: str, identity: int, seen: Seen) -> None:
        first, before = self._holders.get(name.lower(), (identity, seen))
        self._holders[name.lower()] = identity, seen
        if first != identity:
            hint = "Another repository has taken the name. If the first one was renamed, add it to `sources.github`."
            difference = Difference("The ID of the repository", str(first), str(identity), hint)
            self._contradict(difference, before, seen, seen.at)

    def _compare_accounts(self, first: Seen, later: Seen) -> AccountComparison:
        return AccountComparison(self._accounts, first.account_ids, later.account_ids)

    def _rename(self, record: DeploymentRecord) -> DeploymentRecord:
        """Return a deployment whose ID has the current name of the repository."""
        return replace(record, id=join_id(self.name, local_name(record.id))) if "#" in record.id else record

    def _contradict(self, difference: Difference, first: Seen, later: Seen, when: str, *where: str) -> None:
        """Record a contradiction, unless an earlier reading had the same one. `where`: the commit and the branch."""
        message = (
            f"{difference.what} was {difference.first} when read on {first.at[:10]}, "
            f"but {difference.later} on {later.at[:10]}. {difference.hint}"
        ).strip()
        self.conflicts.setdefault(
            (*where, difference.what, difference.later), Conflict(message, later.at, when, *where)
        )

    def _add_span(self, span: Span, seen: Seen) -> None:
        branch = self.branches[span.branch]
        listed = {commit for record in span.changes for commit in (record.commit, *record.commits)}
        for key in branch.by_month.get(span.start[:7], ()):
            change = branch.changes.get(key)
            if change is not None and change.record.commit not in listed and _must_list(span, seen, change.record):
                difference = Difference(differences.name_change(change.record), f"on `{span.branch}`", "missing")
                self._contradict(difference, change.seen, seen, change.record.merged_at, key, span.branch)
        for record in span.changes:
            if change_key(record) in branch.changes:
                self._update_change(span.branch, record, seen)
            elif record.entered != "unknown" or record.commit not in branch.owners:
                self._add_change(span.branch, record, seen)
        branch.spans.append((span, seen))

    def _add_change(self, name: str, record: ChangeRecord, seen: Seen) -> None:
        branch = self.branches[name]
        spans = (before for span, before in branch.spans if before.at <= seen.at and _must_list(span, before, record))
        earlier = next(spans, None)
        if earlier is not None and record.entered != "unknown":
            difference = Difference(differences.name_change(record), "missing", f"on `{name}`")
            self._contradict(difference, earlier, seen, record.merged_at, change_key(record), name)
        parts = {part: seen for part in PARTS if getattr(record, part) is not None}
        branch.changes[change_key(record)] = Change(record, seen, parts, record)
        _index(branch, record)

    def _update_change(self, name: str, later: ChangeRecord, seen: Seen) -> None:
        branch = self.branches[name]
        change = branch.changes[change_key(later)]
        if later == change.latest and not self._accounts.has_reused_login:
            return
        change.latest = later
        if change.record.entered == "unknown" and later.entered != "unknown":
            kept = {part: getattr(change.record, part) for part in PARTS if later.number == change.record.number}
            change.record = replace(later, **{part: value for part, value in kept.items() if value is not None})
            change.parts = {
                part: change.parts.get(part, seen) if part in kept else seen
                for part in PARTS
                if getattr(change.record, part) is not None
            }
            change.seen = seen
            _index(branch, change.record)
        first = change.record

        def compare(part: Part | None) -> AccountComparison:
            return self._compare_accounts(change.seen if part is None else change.parts[part], seen)

        for part, difference in differences.of_change(first, later, compare, self._find_tickets):
            before = change.seen if part is None else change.parts[part]
            self._contradict(difference, before, seen, first.merged_at, change_key(first), name)
        if later.number == first.number:
            change.record = _complete(first, later, compare(None).with_first_login)
            change.parts = {part: seen for part in PARTS if getattr(later, part) is not None} | change.parts

    def _add_release(self, later: ReleaseRecord, seen: Seen) -> None:
        first, before = self.releases.setdefault(later.tag, (later, seen))
        if first == later:
            return
        for difference in differences.of_release(first, later):
            self._contradict(difference, before, seen, first.published, first.commit)
        if not first.commit:
            self.releases[later.tag] = (later, seen)
        elif not first.digest and first.commit == later.commit:
            self.releases[later.tag] = (replace(first, digest=later.digest), before)

    def _add_deployment(self, later: DeploymentRecord, seen: Seen) -> None:
        later = self._rename(later)
        known = self.deployments.setdefault(later.id, Deployment(later, seen, seen, seen.at))
        first = known.record
        if first == later and known.has_ended and not self._accounts.has_reused_login:
            return
        accounts = self._compare_accounts(known.approvals_seen, seen)
        for difference in differences.of_deployment(first, later, accounts, has_ended=known.has_ended):
            self._contradict(difference, known.seen, seen, first.when, first.commit)
        outcome = first.outcome if known.has_ended else later.outcome
        known.record = replace(
            first,
            outcome=outcome,
            commit=first.commit or later.commit,
            bases=(later.bases if first.commit in {"", later.commit} else {}) | first.bases,
            digest=first.digest or later.digest,
            unknown_workflow=first.unknown_workflow or later.unknown_workflow,
            creator=later.creator if first.ancestry is UNSET else first.creator,
            ancestry=later.ancestry
            if first.ancestry is UNSET or isinstance(first.ancestry, Unread)
            else first.ancestry,
        )
        if later.approvers is not None and (first.outcome == "running" or _knows_more(first, later)):
            known.record = _with_approvals(known.record, later)
            known.approvals_seen = seen
        elif first.approvers is None and later.unread is not None and later.unread.deleted:
            known.record = replace(known.record, unread=later.unread)
        known.last_read_at = seen.at


def _with_approvals(first: DeploymentRecord, later: DeploymentRecord) -> DeploymentRecord:
    """Return the first record with the approvals of the later one. What counted against the deployment remains."""
    earlier = {approver.by: approver for approver in first.approvers or ()}
    approvers = [
        replace(approver, author=known.author or approver.author, started=known.started or approver.started)
        if (known := earlier.get(approver.by))
        else approver
        for approver in later.approvers or ()
    ]
    return replace(
        first,
        required=max(first.required, later.required),
        gates={name: max(number, later.gates.get(name, 0)) for name, number in (later.gates | first.gates).items()},
        approvers=approvers,
        one_of=later.one_of,
        bypass=first.bypass or later.bypass,
        unread=later.unread,
        page=later.page,
    )


def _knows_more(first: DeploymentRecord, later: DeploymentRecord) -> bool:
    """Return whether a later record has the same approvers, or any if they were unknown, and fewer unknown values."""
    if first.approvers is None:
        return True
    if [approver.by for approver in first.approvers] != [approver.by for approver in later.approvers or ()]:
        return False

    def count_unknown(record: DeploymentRecord) -> int:
        return (record.unread is not None) + sum(approver.author is None for approver in record.approvers or ())

    return count_unknown(later) < count_unknown(first)


def change_key(record: ChangeRecord) -> str:
    """Return what identifies a change on its branch. A force push can return to the commit of another change."""
    return f"{record.commit} {record.merged_at}" if record.entered == "force push" else record.commit


def _index(branch: Branch, record: ChangeRecord) -> None:
    """Record the commits of a change. It replaces changes of unknown origin that consist of these commits."""
    key = change_key(record)
    for commit in (record.commit, *record.commits):
        other = branch.changes.get(commit)
        if commit != key and other is not None and other.record.entered == "unknown":
            del branch.changes[commit]
        branch.owners[commit] = commit if commit in branch.changes else key
    branch.by_month.setdefault(record.merged_at[:7], []).append(key)


def _must_list(span: Span, seen: Seen, record: ChangeRecord) -> bool:
    """Return whether a span was read so that it must contain this change."""
    if not span.start <= record.merged_at < span.end or record.entered == "unknown":
        return False
    is_compared = "pull requests" not in span.unread if record.number else not span.unread
    return is_compared and seconds_between(record.merged_at, seen.at) > _DELAY


def _complete(first: ChangeRecord, later: ChangeRecord, first_login: Callable[[str], str] = str) -> ChangeRecord:
    """Return the first record, with the values that only the later one knows. `first_login` returns the login that an
    account of the later record has in the first."""
    values = {part: getattr(later, part) for part in PARTS if getattr(first, part) is None}
    if first.request is not None and later.request is not None:
        values["request"] = add_patterns(first.request, later.request)
    if first.approvals is not None and later.approvals is not None:
        proven = {(first_login(review.by), review.when): review for review in later.approvals.reviews}
        reviews = [
            replace(review, authorized=other.authorized, proof=other.proof)
            if review.authorized is None and (other := proven.get((review.by, review.when)))
            else review
            for review in first.approvals.reviews
        ]
        values["approvals"] = replace(first.approvals, reviews=reviews)
    late = _add_reviews(first.late_reviews, later.late_reviews)
    commented = [replace(review, by=first_login(review.by)) for review in later.late_comments or ()]
    comments = _add_reviews(first.late_comments or [], commented) or UNSET
    merged_by = first.merged_by or later.merged_by
    record = replace(first, **values, late_reviews=late, late_comments=comments, merged_by=merged_by)
    reasons = first.unread | {part: why for part, why in later.unread.items() if why.deleted}
    reasons |= {part: why for part, why in first.unread.items() if why.deleted}
    return replace(record, unread={part: why for part, why in reasons.items() if getattr(record, part) is None})


def _add_reviews(first: list[Review], later: list[Review]) -> list[Review]:
    """Return the reviews of the first reading, and those that only the later one has."""
    times = {review.when for review in first}
    return [*first, *(review for review in later if review.when not in times)]


def combine(
    readings: Iterable[Reading],
    renamed: Mapping[str, str],
    find_tickets: TicketSearch = lambda _: None,
    people: AccountIndex | None = None,
    lacks: Collection[Feature] = (),
) -> list[Repository]:
    """Return what is known about each repository, sorted by name. `lacks`: the rules to skip."""
    people = people or AccountIndex({})
    repositories: dict[str, Repository] = {}
    readings = sorted(readings, key=lambda reading: bool(reading.imported))
    for stored, reading in zip(readings, with_current_names(readings, renamed), strict=True):
        name = reading.repository
        if not reading.imported:
            if name.lower() not in repositories:
                accounts = KnownAccounts(people, is_earlier="ordinary_events" in lacks)
                repositories[name.lower()] = Repository(name, find_tickets, accounts)
            repositories[name.lower()].add(reading, stored.repository)
        elif name.lower() in repositories:
            repositories[name.lower()].supplement(reading)
    return [repository for _, repository in sorted(repositories.items())]
