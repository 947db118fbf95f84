"""Short histories that differ from the test year, each with its expected rows (model-labelled)."""

from collections.abc import Callable
from dataclasses import dataclass, field

from tests.servers.github import checks, compliant, deployments, history, releases, year
from tests.servers.github.environments import Environment
from tests.servers.github.world import App, Protection, Pull

DEPLOYED = "2026-11-20T08:00:00Z"


def at(day: int, time: str) -> str:
    return f"2026-11-{day:02}T{time}:00Z"


@dataclass
class Story:
    """A repository. `rows`: branch, commit, and the symbols of `year.STATUSES` for the six tests."""

    made: year.Year = field(default_factory=year.start)
    rows: list[tuple[str, str, str]] = field(default_factory=list)
    settings: str = ""
    token: str = compliant.ADMINISTRATOR
    mismatches: int = 0

    def __post_init__(self) -> None:
        self.repository = self.made.repository

    def expect(self, results: str, branch: str = "", commit: str = "") -> None:
        branch = branch or self.repository.default_branch
        self.rows.append((branch, commit or self.repository.branches[branch], results))

    def propose(self, day: int, author: str = "bo", title: str = "feat: PAY-1", **branches: str) -> Pull:
        files = {f"{len(self.repository.pulls)}.py": b"x"}
        pull = history.propose(self.repository, author, title, files, at(day, "09:00"), **branches)
        self.repository.activity[-1] |= {"activity_type": "branch_creation", "before": history.ZERO}
        return pull

    def approve(self, pull: Pull, day: int, approver: str = "cleo") -> Pull:
        checks.run(self.repository.commits[pull.head], "test", at(day, "10:00"))
        history.review(self.repository, pull, approver, at(day, "11:00"))
        return pull

    def merge(self, pull: Pull, day: int, results: str, method: str = "squash", by: str = "bo") -> None:
        history.merge(self.repository, pull, by, at(day, "13:00"), method=method)
        if results:
            self.expect(results, pull.base)

    def change(self, day: int, results: str = "++++++", method: str = "squash", base: str = "") -> Pull:
        pull = self.propose(day, base=base)
        history.amend(self.repository, pull, "bo", {"more.py": bytes([day])}, at(day, "09:10"))
        self.merge(self.approve(pull, day), day, results, method)
        history.delete(self.repository, pull.branch, "bo", at(day, "13:00"))
        return pull

    def push(self, day: int, parents: tuple[str, ...], kind: str = "push") -> str:
        commit = history.commit(self.repository, {"a": b""}, "fix: PAY-2", at(day, "13:00"), "ada", parents=parents)
        checks.run(commit, "test", at(day, "13:20"))
        history.push(self.repository, "main", commit.sha, "ada", at(day, "13:00"), kind=kind, result="bypass")
        return commit.sha

    def deploy(self, time: str = DEPLOYED, approver: str = "dina", **options: str) -> None:
        deployments.deploy(self.repository, "ada", approver, time, **options)

    def add_release_branch(self) -> None:
        self.settings = "scope: {production: {branches: ['release']}}\n"
        self.repository.rulesets[0].conditions["ref_name"]["include"].append("refs/heads/release")
        self.create("release")

    def create(self, branch: str) -> None:
        tip = self.repository.branches["main"]
        history.push(self.repository, branch, tip, "ada", at(1, "08:00"), kind="branch_creation")


STORIES: dict[str, Callable[[Story], None]] = {}


def story(build: Callable[[Story], None]) -> Callable[[Story], None]:
    STORIES[build.__name__] = build
    return build


@story
def merge_methods(s: Story) -> None:
    for day, method in enumerate(("merge", "merge", "rebase", "rebase", "squash"), 2):
        s.change(day, method=method)
    s.deploy()


@story
def overlapping_merge_commits(s: Story) -> None:
    first, second = s.approve(s.propose(2), 2), s.approve(s.propose(2, "eli"), 2)
    s.merge(second, 3, "++++++", "merge")
    history.update_branch(s.repository, first, "cleo", at(4, "09:00"))
    checks.run(s.repository.commits[first.head], "test", at(4, "10:00"))
    s.merge(first, 4, "++++++", "merge")
    s.deploy()


@story
def merge_queue(s: Story) -> None:
    pulls = [s.approve(s.propose(2), 2) for _ in range(3)]
    history.queue(s.repository, pulls, at(2, "13:00"))
    for pull in pulls:
        checks.run(s.repository.commits[pull.merge_commit], "test", at(2, "12:50"))
        s.expect("++++++", commit=pull.merge_commit)
    s.deploy()


@story
def reverts(s: Story) -> None:
    s.change(2)
    s.merge(s.approve(s.propose(3, "cleo", 'Revert "feat: PAY-1"'), 3, "bo"), 3, "++++++")
    s.deploy()


@story
def stack_merged_into_its_base(s: Story) -> None:
    lower = s.propose(2)
    upper = s.approve(s.propose(3, "eli", base=lower.branch), 3)
    s.merge(upper, 3, "", by="eli")
    lower.commits.append(upper.merge_commit)
    s.merge(s.approve(lower, 4, "eli"), 4, "+xn+++")
    s.deploy()


@story
def stack_merged_in_order(s: Story) -> None:
    lower = s.approve(s.propose(2), 2)
    upper = s.propose(3, "cleo", base=lower.branch)
    s.merge(lower, 3, "++++++", "merge")
    upper.base = "main"
    upper.events.append({"__typename": "BaseRefChangedEvent", "createdAt": at(3, "13:01"), "actor": "cleo"})
    s.merge(s.approve(upper, 4, "bo"), 4, "++++++", "merge")
    s.deploy()


@story
def stack_merged_at_once(s: Story) -> None:
    """GitHub marks the lower pull request as merged, too."""
    lower = s.approve(s.propose(2), 2)
    upper = s.propose(3, base=lower.branch)
    upper.base, upper.commits = "main", [*lower.commits, *upper.commits]
    s.merge(s.approve(upper, 3), 3, "++++++", "merge")
    lower.merged_at = lower.updated_at = upper.merged_at
    lower.merged_by, lower.merge_commit, lower.closed = "bo", upper.merge_commit, True
    s.deploy()


@story
def dependabot(s: Story) -> None:
    s.made.world.apps["dependabot"] = App("dependabot", 29110, "my-org", {"contents": "write"})
    s.settings = "changes: {ticket: 'PAY-\\d+', standard: ['dependabot[bot]']}\n"
    for day in (2, 3, 4):
        pull = s.propose(day, "dependabot[bot]", "Bump a from 1 to 2")
        if day == 3:
            history.combine(s.repository, pull, "dependabot[bot]", at(day, "09:30"))
        if day == 4:
            history.amend(s.repository, pull, "cleo", {"a": b"1"}, at(day, "09:30"))
        s.merge(s.approve(pull, day), day, "xxn+++" if day == 4 else "++++++", by="cleo")
    s.deploy()


@story
def direct_and_force_pushes(s: Story) -> None:
    s.change(2)
    kept = s.repository.branches["main"]
    s.push(3, (kept,))
    s.expect("?xnx+-")
    s.push(4, (kept,), "force_push")
    s.expect("+xnx++")
    s.change(5)
    s.mismatches = 1
    s.deploy()


@story
def reset_to_an_earlier_merge(s: Story) -> None:
    s.change(2, "++++++")
    kept = s.repository.branches["main"]
    s.change(3, "+++++-")
    history.push(s.repository, "main", kept, "ada", at(4, "13:00"), kind="force_push", result="bypass")
    checks.run(s.repository.commits[kept], "test", at(2, "13:20"))
    s.expect("xxn+++")
    s.change(5)
    s.mismatches = 1
    s.deploy()


@story
def merged_locally_and_pushed(s: Story) -> None:
    pull = s.approve(s.propose(2), 2)
    commit = s.push(2, (s.repository.branches["main"], pull.head))
    pull.merged_at = pull.updated_at = at(2, "13:00")
    pull.merged_by, pull.merge_commit, pull.closed = "ada", commit, True
    s.expect("+xnx++")
    s.deploy()


@story
def two_branches(s: Story) -> None:
    s.add_release_branch()
    s.change(2)
    s.change(3, base="release")
    s.deploy(at(10, "08:00"), commit=s.repository.branches["release"])
    s.deploy()
    s.change(21, "+++++-")
    s.change(22, "+++++-", base="release")
    s.deploy(at(21, "20:00"), commit=s.repository.pulls[1].merge_commit)


@story
def promotion_to_a_release_branch(s: Story) -> None:
    """Only the release branch is deployed."""
    s.add_release_branch()
    first, second = s.change(2), s.change(3)
    commits = [first.merge_commit, second.merge_commit]
    pull = Pull(3, "Release PAY-3", "bo", "release", "main", commits, at(4, "09:00"), at(4, "09:00"))
    s.repository.pulls[3] = pull
    s.merge(s.approve(pull, 4), 4, "++++++", "merge")
    s.deploy(commit=s.repository.branches["release"])


@story
def renamed_default_branch(s: Story) -> None:
    s.change(2)
    history.rename(s.repository, "trunk", "ada", at(3, "08:00"))
    s.rows = [("trunk", commit, results) for _, commit, results in s.rows]
    s.change(4)
    s.deploy()


@story
def renamed_in_a_later_month(s: Story) -> None:
    s.made.add(year.Change("2026-09-10", "bo", "cleo"))
    s.expect("++++++", "trunk", s.repository.branches["main"])
    history.rename(s.repository, "trunk", "ada", at(3, "08:00"))
    s.deploy()


@story
def classic_protection(s: Story) -> None:
    s.repository.rulesets = []
    s.repository.protections = [Protection("main", 1, checks=[("test", compliant.ACTIONS)])]
    s.change(2, "++++++")  # the rule has no history, but the rule insights show that it applied
    s.deploy()


@story
def no_deployments(s: Story) -> None:
    s.repository.deployments, s.repository.environments = [], []
    s.change(2, "+++++?")


@story
def deployment_by_tag(s: Story) -> None:
    """The tag is on a commit that sets the version, and is on no branch."""
    s.change(2)
    tip = s.repository.branches["main"]
    tagged = history.commit(s.repository, {"v": b"2"}, "v2", at(3, "08:00"), "ada", parents=(tip,))
    releases.publish(s.repository, "v2", "ada", at(3, "08:00"), commit=tagged.sha)
    s.change(4, "+++++-")
    s.deploy(commit=tagged.sha)


@story
def several_environments(s: Story) -> None:
    """The first deployment to an environment can contain any commit, so the author of the first one must be known."""
    s.repository.commits[s.repository.branches["main"]].author = "ada"
    s.settings = "scope: {production: {environments: [production, production-us]}}\n"
    s.repository.environments.append(Environment("production-us", 72, ["sre"], administrators_bypass=False))
    for day, approver, results in ((2, "dina", "++++++"), (4, "bo", "+++++x")):
        s.change(day, results)
        s.deploy(at(day + 1, "08:00"))
        s.deploy(at(day + 1, "09:00"), approver, environment="production-us")


@story
def old_pull_request_with_a_new_comment(s: Story) -> None:
    for date in ("2025-10-28", "2026-09-10"):
        s.made.add(year.Change(date, "bo", "cleo"))
    s.repository.activity.sort(key=lambda entry: entry["timestamp"])
    s.expect("++++++")
    s.change(2)
    s.repository.pulls[1].updated_at = s.repository.pulls[2].updated_at = at(23, "09:00")
    s.deploy()


@story
def read_only_app(s: Story) -> None:
    s.token = compliant.AUDITOR
    s.change(2)
    s.deploy()


@story
def young_repository(s: Story) -> None:
    created, old = at(1, "07:00"), s.repository
    s.repository = history.repository(s.made.world, year.REPOSITORY, {"a": b""}, date=created, created_at=created)
    s.repository.teams, s.repository.environments, s.repository.rulesets = old.teams, old.environments, old.rulesets
    old.rulesets[0].created_at = at(1, "08:00")
    s.repository.commits[s.repository.branches["main"]].author = s.repository.activity[0]["actor"] = "ada"
    s.expect("xxn??+")
    s.change(2)
    s.deploy()


@story
def approver_in_a_replaced_push(s: Story) -> None:
    """Three commits arrive with one push, and are then combined. Only the second one names a co-author."""
    for day, coauthor in ((2, "cleo"), (3, "eli"), (4, "cleo")):
        pull = s.propose(day)
        history.amend(s.repository, pull, "bo", {"a": b"1"}, at(day, "09:00"), coauthors=(coauthor,))
        history.amend(s.repository, pull, "bo", {"a": b"2"}, at(day, "09:00"))
        del s.repository.activity[-2:]
        s.repository.activity[-1]["after"] = pull.head
        history.combine(s.repository, pull, "bo", at(day, "09:30"))
        s.merge(s.approve(pull, day), day, "+xn+++" if coauthor == "cleo" else "++++++")
    s.deploy()


@story
def reset_after_a_deployment(s: Story) -> None:
    """The deployment before the reset did not deploy the reset."""
    s.change(2)
    kept = s.repository.branches["main"]
    checks.run(s.repository.commits[kept], "test", at(2, "13:20"))
    s.deploy(at(2, "15:00"))
    s.change(3)
    s.deploy(at(3, "15:00"))
    history.push(s.repository, "main", kept, "ada", at(4, "13:00"), kind="force_push", result="bypass")
    s.expect("xxn++-")
    s.mismatches = 1


@story
def rollback_to_a_commit_before_the_period(s: Story) -> None:
    old = s.repository.branches["main"]
    s.change(2)
    s.deploy(at(3, "08:00"))
    s.change(4, "+++++-")
    s.deploy(commit=old)


@story
def last_deployment_before_the_period(s: Story) -> None:
    s.change(2, "+++++-")


@story
def unapproved_promotion(s: Story) -> None:
    """The deviation belongs to the promoted change, but not to the one that was merged after the promotion."""
    s.add_release_branch()
    pull = Pull(
        2, "Release PAY-3", "bo", "release", "main", [s.change(2, "+++++x").merge_commit], *[at(4, "09:00")] * 2
    )
    s.repository.pulls[2] = pull
    s.merge(s.approve(pull, 4), 4, "+++++x", "merge")
    s.change(5, "+++++-")
    s.deploy(approver="bo", commit=s.repository.branches["release"])


@story
def fork(s: Story) -> None:
    """The activity log has no pushes to a fork."""
    count = len(s.repository.activity)
    pull = s.propose(2, "rita")
    history.combine(s.repository, pull, "rita", at(2, "09:30"))
    del s.repository.activity[count:], s.repository.branches[pull.branch]
    pull.branch = "main"
    s.merge(s.approve(pull, 2), 2, "++++++", by="cleo")
    s.deploy()
