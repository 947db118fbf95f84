"""A year of changes in `my-org/payouts`, with the expected result of each test of the register (model-labelled).

`build()` returns 60 changes with monthly releases and deployments. `busy()` returns a year with many ordinary changes.
The labels were written before the register existed, except for `n`: three of them were `+`, but "approved as merged"
does not apply without a valid approval. They apply to a first reading at `NOW` with the token of an owner.
At that time, GitHub has checks and workflow runs from 2026-08-26, and ruleset versions from 2026-06-08.
"""

from dataclasses import dataclass, field
from datetime import timedelta

from tests.servers.github import checks, compliant, deployments, history, releases, rulesets
from tests.servers.github.deployments import later
from tests.servers.github.environments import Environment
from tests.servers.github.world import App, Organization, Pull, Repository, Ruleset, Team, Token, World

NOW = "2026-11-24T14:30:00Z"
REPOSITORY = "my-org/payouts"
SETTINGS = "changes: {ticket: 'PAY-\\d+', standard: ['renovate[bot]']}\n"
"""The lines for `auditor.yaml` that the labels assume."""
DEVELOPERS = ("bo", "cleo", "eli", "sam")
OWNER, OPERATOR = "ada", "dina"
"""The owner may bypass the ruleset. The operator approves deployments and writes no code."""
TESTS = ("requested", "approved", "approved_as_merged", "tested", "under_rule", "deployed_with_approval")
STATUSES = {
    "+": {"pass"},
    "x": {"fail"},
    "?": {"unknown"},
    "-": {"pending"},
    "n": {"not_applicable"},
}

# date, author, approver, the expected results in the order of TESTS, first release, and what is special
CHANGES = """
2025-12-03 bo            cleo          +++??? v1.1.0
2025-12-08 cleo          eli           +++??? v1.1.0
2025-12-11 finn          bo            +++??? v1.1.0
2025-12-17 eli           sam           +++??? v1.1.0
2025-12-22 sam           bo            +++??? v1.1.0
2026-01-05 bo            eli           +++??? v1.2.0
2026-01-08 cleo          sam           x++??? v1.2.0  no ticket
2026-01-13 eli           bo            +++??? v1.2.0  ticket in description
2026-01-19 renovate[bot] cleo          +++??? v1.2.0  standard change
2026-01-22 sam           cleo          +++??? v1.2.0
2026-02-03 bo            sam           +++??? v1.3.0
2026-02-09 cleo          finn          +++??? v1.3.0  approver has left
2026-02-12 eli           cleo          +++??? v1.3.0  rebase merge
2026-02-17 sam           eli           +++??? v1.3.0
2026-02-23 bo            cleo          +++??? v1.3.0  merge commit
2026-03-03 finn          eli           +++??? v1.4.0
2026-03-09 renovate[bot] approver[bot] +xn??? v1.4.0  approved by an app
2026-03-12 cleo          bo            +++??? v1.4.0
2026-03-17 eli           sam           +++??? v1.4.0  approved by an app and a person
2026-03-23 sam           bo            +++??? v1.4.0
2026-04-02 bo            eli           +++??? v1.5.0
2026-04-08 cleo          sam           +xn??? v1.5.0  approver is co-author
2026-04-13 eli           bo            +++??? v1.5.0  another co-author
2026-04-16 sam           rita          +????? v1.5.0  approver without proof of access
2026-04-22 bo            cleo          +++??? v1.5.0
2026-05-04 cleo          eli           +++??? v1.6.0
2026-05-07 eli           cleo          +xn??? v1.6.0  approver's commit squashed away
2026-05-12 sam           bo            +++??? v1.6.0  own commits squashed
2026-05-18 bo            sam           +++??? v1.6.0
2026-05-21 cleo          bo            +++??? v1.6.0
2026-06-10 eli           sam           +++?+? v1.7.0
2026-06-12 sam           cleo          ++x?+? v1.7.0  pushed after approval
2026-06-16 bo            eli           +++?+? v1.7.0  branch updated after approval
2026-06-18 cleo          sam           +++?+? v1.7.0  approved again after push
2026-06-23 eli           bo            +++?+? v1.7.0
2026-07-01 sam           eli           +++?+? v1.8.0
2026-07-07 bo            cleo          +++?+? v1.8.0
2026-07-13 renovate[bot] eli           +++?+? v1.8.0  standard change
2026-07-16 cleo          bo            +++?+? v1.8.0
2026-07-22 eli           cleo          +++?+? v1.8.0
2026-08-04 sam           bo            +++?++ v1.9.0
2026-08-10 bo            sam           +++?++ v1.9.0  merged just before the ruleset was disabled
2026-08-12 cleo          eli           +++?x+ v1.9.0  ruleset disabled
2026-08-13 eli           bo            +++?++ v1.9.0  merged just after the ruleset was enabled
2026-08-24 sam           cleo          +++?++ v1.9.0
2026-08-31 bo            eli           +++++x v1.9.1  deployment approved by author
2026-09-03 cleo          sam           ++++++ v1.10.0
2026-09-09 eli           cleo          ++++++ v1.10.0 check passed on rerun
2026-09-15 sam           eli           ++++++ v1.10.0 optional check failed
2026-09-22 bo            cleo          ++++++ v1.10.0 check failed after merge
2026-10-01 cleo          bo            ++++++ v1.11.0
2026-10-07 ada           -             +xnx++ v1.11.0 direct push
2026-10-13 eli           sam           ++++++ v1.11.0 merged after a harmless edit of the ruleset
2026-10-19 sam           bo            ++++++ v1.11.0 branch updated after approval
2026-10-22 bo            eli           ++++++ v1.11.0 rebase merge
2026-11-03 cleo          eli           +++x++ v1.12.0 required check failed
2026-11-09 eli           bo            ++++++ v1.12.0
2026-11-12 renovate[bot] sam           ++++++ v1.12.0 standard change
2026-11-17 sam           cleo          ++++++ v1.12.0 merge commit
2026-11-23 bo            sam           +++++- -
"""
RELEASE_DATES = {"v1.9.1": "2026-09-01", "v1.12.0": "2026-11-20"}
"""Other releases are on the 27th of the month of their changes."""


@dataclass
class Change:
    """A line of CHANGES. `number`: 0 for a push; `commit`: the last commit that it added to the branch."""

    date: str
    author: str
    approver: str
    results: str = "++++++"
    release: str = "-"
    case: str = ""
    number: int = 0
    commit: str = ""
    ticket: str = ""

    @property
    def expected(self) -> dict[str, set[str]]:
        """Return the correct statuses of each test."""
        return {test: STATUSES[symbol] for test, symbol in zip(TESTS, self.results, strict=True)}

    def at(self, time: str) -> str:
        return f"{self.date}T{time}:00Z"


@dataclass
class Year:
    world: World
    repository: Repository
    changes: list[Change] = field(default_factory=list)
    deployed: dict[str, str] = field(default_factory=dict)
    """Tag -> when its deployment was created."""

    def find(self, case: str) -> Change:
        """Return the latest change of this case."""
        return next(change for change in reversed(self.changes) if change.case == case)

    def add(self, change: Change) -> Change:
        """Perform a change: it is proposed at 09:00, approved at 11:00 and merged at 13:00."""
        if change.case not in ("no ticket", "standard change", "approved by an app"):
            change.ticket = f"PAY-{100 + len(self.changes)}"
        if change.case == "direct push":
            compliant.push(
                self.repository, change.author, {"app.py": b"push"}, f"fix: {change.ticket}", change.at("13:00")
            )
        else:
            pull = _propose(self.repository, change)
            _review(self.repository, pull, change)
            _merge(self.repository, pull, change)
            change.number = pull.number
        change.commit = self.repository.branches["main"]
        self.changes.append(change)
        return change

    def release(self, tag: str, time: str, approver: str = OPERATOR) -> None:
        """Release the head of the branch, and deploy it 30 minutes later."""
        releases.publish(self.repository, tag, OWNER, time)
        deployments.deploy(self.repository, OWNER, approver, later(time, timedelta(minutes=30)))
        self.deployed[tag] = self.repository.deployments[-1].created_at


def build() -> Year:
    """Return the year of CHANGES."""
    year = start()
    changes = [Change(*line.split(maxsplit=5)) for line in CHANGES.strip().splitlines()]
    for change, following in zip(changes, [*changes[1:], None], strict=True):
        year.add(change)
        if following and following.release != change.release:
            date = RELEASE_DATES.get(change.release, f"{change.date[:8]}27")
            approver = change.author if change.case == "deployment approved by author" else OPERATOR
            year.release(change.release, f"{date}T08:00:00Z", approver)
    ruleset = year.repository.rulesets[0]
    rulesets.edit(ruleset, OWNER, "2026-06-08T10:00:00Z", rules=[*ruleset.rules, {"type": "deletion"}])
    rulesets.edit(ruleset, OWNER, "2026-08-10T13:05:00Z", enforcement="disabled")
    rulesets.edit(ruleset, OWNER, "2026-08-13T12:55:00Z", enforcement="active")
    rulesets.edit(ruleset, OWNER, "2026-10-12T10:00:00Z", name="production")
    del year.repository.collaborators["finn"]
    year.repository.collaborators["rita"] = "write"
    return year


def busy(count: int = 2000) -> Year:
    """Return a year with `count` changes without deviations, and a deployment each week. A change has about five
    entries in the activity log."""
    year = start()
    cases = {7: "branch updated after approval", 19: "own commits squashed", 31: "rebase merge", 43: "merge commit"}
    previous_day = 0
    for number in range(count):
        day = number * 360 // count
        date = later("2025-11-27T00:00:00Z", timedelta(days=day))[:10]
        if day // 7 > previous_day // 7:
            year.release(f"v2.{day // 7}.0", f"{date}T08:00:00Z")
        previous_day = day
        author, approver = DEVELOPERS[number % 4], DEVELOPERS[(number + 1) % 4]
        year.add(
            _Numbered(
                date,
                author,
                approver,
                case=cases.get(number % 50, "three commits"),
                place=number - -(-day * count // 360),
            )
        )
    year.repository.activity.sort(key=lambda entry: entry["timestamp"])
    return year


@dataclass
class _Numbered(Change):
    """One of several changes of a day. Each takes place one minute after the previous one."""

    place: int = 0

    def at(self, time: str) -> str:
        return later(super().at(time), timedelta(minutes=self.place))


def start() -> Year:
    """Return the organization with one deployed release. All developers push on the first day of the year."""
    world = World(NOW)
    people = {*DEVELOPERS, OPERATOR, "rita"}
    history.people(world, OWNER, *sorted(people), "finn")
    teams = {"developers": Team("developers", 300, set(DEVELOPERS)), "sre": Team("sre", 301, {OPERATOR, "bo"})}
    world.organizations["my-org"] = Organization("my-org", 500, {OWNER}, people, teams)
    writes = {"contents": "write", "pull_requests": "write", "metadata": "read"}
    world.apps = {
        "github-actions": App("github-actions", compliant.ACTIONS, "my-org", {"checks": "write"}),
        "renovate": App("renovate", 2740, "my-org", writes),
        "approver": App("approver", 7004, "my-org", writes),
        "auditor": App("auditor", 7003, "my-org", dict(compliant.READS)),
    }
    world.tokens = {
        compliant.ADMINISTRATOR: Token(compliant.ADMINISTRATOR, OWNER),
        compliant.AUDITOR: Token(compliant.AUDITOR, app="auditor", permissions=dict(compliant.READS)),
    }
    created = "2025-10-01T09:00:00Z"
    made = history.repository(world, REPOSITORY, {"app.py": b""}, date=created, created_at=created, deletes_checks=True)
    made.teams, made.collaborators = {"developers": "write", "sre": "read"}, {"finn": "write"}
    made.environments = [Environment("production", 71, ["sre"], refs=["main"], administrators_bypass=False)]
    made.rulesets = [_ruleset(created)]
    year = Year(world, made)
    year.release("v1.0.0", "2025-10-27T08:00:00Z")
    for login in DEVELOPERS:
        history.push(made, f"try-{login}", made.branches["main"], login, "2025-11-26T09:00:00Z", kind="branch_creation")
        history.delete(made, f"try-{login}", login, "2025-11-26T09:00:00Z")
    return year


def _ruleset(created: str) -> Ruleset:
    """Return a ruleset that requires one approval and the check `test`. A push does not dismiss approvals."""
    reviews = {
        "required_approving_review_count": 1,
        "dismiss_stale_reviews_on_push": False,
        "require_code_owner_review": False,
        "require_last_push_approval": False,
        "required_review_thread_resolution": False,
    }
    required = {
        "strict_required_status_checks_policy": False,
        "required_status_checks": [{"context": "test", "integration_id": compliant.ACTIONS}],
    }
    rules = [
        {"type": "non_fast_forward"},
        {"type": "pull_request", "parameters": reviews},
        {"type": "required_status_checks", "parameters": required},
    ]
    administrators = {"actor_id": 5, "actor_type": "RepositoryRole", "bypass_mode": "always"}
    return Ruleset(41, "main", rules, [administrators], created_at=created)


def _propose(made: Repository, change: Change) -> Pull:
    """Open the pull request, and push what its approver reviews."""
    in_title = change.ticket and change.case != "ticket in description"
    title = f"feat: change of {change.date}" + (f" ({change.ticket})" if in_title else "")
    pull = history.propose(made, change.author, title, {"app.py": change.at("09:00").encode()}, change.at("09:00"))
    made.activity[-1] |= {"activity_type": "branch_creation", "before": history.ZERO}
    pull.body = f"Why\n\nSee {change.ticket}." if change.case == "ticket in description" else "Pay out sooner."

    def push(actor: str, time: str, *coauthors: str) -> None:
        history.amend(made, pull, actor, {"more.py": change.at(time).encode()}, change.at(time), coauthors=coauthors)

    match change.case:
        case "approver is co-author":
            push(change.author, "09:10", change.approver)
        case "another co-author":
            push(change.author, "09:10", "cleo")
        case "approver's commit squashed away" | "own commits squashed":
            push(change.author if change.case == "own commits squashed" else change.approver, "09:10")
            history.combine(made, pull, change.author, change.at("09:20"))
        case "three commits" | "rebase merge" | "merge commit":
            push(change.author, "09:10")
            push(change.author, "09:20")
    return pull


def _review(made: Repository, pull: Pull, change: Change) -> None:
    """Approve the pull request, and perform what follows until the merge."""
    if change.case == "branch updated after approval":  # the pull request began before the latest change of `main`
        first = made.commits[pull.commits[0]]
        first.parents = made.commits[first.parents[0]].parents[:1]
    head = made.commits[pull.head]
    failed = change.case in ("check passed on rerun", "required check failed")
    checks.run(head, "test", change.at("09:40"), "failure" if failed else "success")
    checks.run(head, "lint", change.at("09:40"), "failure" if change.case == "optional check failed" else "success")
    history.review(made, pull, change.approver, change.at("11:00"))
    match change.case:
        case "approved by an app and a person":
            history.review(made, pull, "approver[bot]", change.at("11:10"))
        case "check passed on rerun":
            checks.run(head, "test", change.at("11:30"))
        case "pushed after approval" | "approved again after push":
            history.amend(made, pull, change.author, {"more.py": change.date.encode()}, change.at("11:30"))
        case "branch updated after approval":
            history.update_branch(made, pull, change.author, change.at("11:30"))
    if pull.head != head.sha:
        checks.run(made.commits[pull.head], "test", change.at("11:50"))
    if change.case == "approved again after push":
        history.review(made, pull, change.approver, change.at("12:00"))


def _merge(made: Repository, pull: Pull, change: Change) -> None:
    """Merge the pull request. In two cases, a later rerun of the required check has the opposite result."""
    bypass = change.case == "required check failed"
    merger = OWNER if bypass else change.approver if change.case == "standard change" else change.author
    method = {"rebase merge": "rebase", "merge commit": "merge"}.get(change.case, "squash")
    merged = history.merge(made, pull, merger, change.at("13:00"), method=method, result="bypass" if bypass else "pass")
    history.delete(made, pull.branch, merger, change.at("13:00"))
    checks.run(merged, "test", change.at("13:20"))
    if bypass or change.case == "check failed after merge":
        checks.run(made.commits[pull.head], "test", change.at("15:00"), "success" if bypass else "failure")
