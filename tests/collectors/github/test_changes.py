"""Changes of production branches, in a complete audit of the fake server."""

import msgspec
import pytest

from auditor.collectors.github.changes import replaced
from auditor.collectors.github.changes.history import History
from auditor.model.facts.hosting import UNKNOWN_ACTOR
from tests.collectors.github.merges import PAY, SHOP, counts, of
from tests.servers.github import compliant, history
from tests.servers.github.server import GitHub

DAY = "2026-11-18T"


def lost(evidence):
    return {(gap.kind, gap.path) for gap in evidence.gaps if not gap.kind.startswith("scope.")}


def merged(made, author="bo", reviewer="dina", method="squash", before=lambda _: None):
    """Create, review and merge a pull request. `before`: a function that changes it first."""
    pull = history.propose(made, author, "feat: x", {"x": f"{len(made.pulls)}".encode()}, f"{DAY}09:00:00Z")
    before(pull)
    history.review(made, pull, reviewer, f"{DAY}11:00:00Z")
    history.merge(made, pull, author, f"{DAY}13:00:00Z", method=method)
    return pull


def test_every_commit_of_the_period_with_its_way_in(world, collect):
    """One repository has only reviewed changes. The other one has a push and a merge without approval, which bypassed
    the rules."""
    with GitHub(world) as github:
        evidence = collect(github, since="28d")
        assert len([request for request in github.log if PAY in request.path or request.path == "/graphql"]) <= 2 * 18
    assert [(change.number, change.entered, counts(change)) for change in of(evidence)] == [
        (11, "pull request", True),
        (12, "pull request", True),
    ]
    assert [(change.number, change.entered, counts(change)) for change in of(evidence, SHOP)] == [
        (7, "pull request", False),
        (0, "push", False),
    ]
    assert {use.actor for use in evidence.bypass_use.values()} == {"ada"}
    assert evidence.bypass_use.keys() == {name for name in evidence.change if name.startswith(SHOP)}
    assert not {kind for kind, _ in lost(evidence)} & {"change", "bypass_use", "branch.created"}
    assert evidence.period.start == "2026-10-27T14:30:00Z"


@pytest.mark.parametrize("method", ["squash", "merge", "rebase"])
def test_each_way_to_merge(world, collect, method):
    """All commits of a rebased pull request belong to it. A merge commit is one change with the title of its pull
    request."""
    made = world.repositories[PAY]
    merged(made, method=method, before=lambda pull: history.amend(made, pull, "bo", {"y": b"1"}, f"{DAY}10:00:00Z"))
    with GitHub(world) as github:
        found = [change for change in of(collect(github)) if change.number == 13]
    assert len(found) == (2 if method == "rebase" else 1)
    assert all(change.entered == "pull request" and counts(change) for change in found)
    assert any(change.title == "feat: …" for change in found)


def test_who_wrote_the_first_of_many_commits_is_on_a_further_page(world, collect):
    """All pages of commits and reviews are read, so that an author of one of 130 commits is not an independent
    reviewer."""
    made = world.repositories[PAY]

    def write(pull):
        for number in range(130):
            history.amend(made, pull, "dina" if number == 120 else "bo", {"y": b"%d" % number}, f"{DAY}10:00:00Z")
        for _ in range(60):
            history.review(made, pull, "eli", f"{DAY}10:30:00Z", "CHANGES_REQUESTED")

    merged(made, before=write)
    with GitHub(world) as github:
        (found,) = [change for change in of(collect(github)) if change.number == 13]
    assert found.people == ["bo", "dina"]
    assert [(approval.by, approval.independent, approval.current) for approval in found.approvals] == [
        ("dina", False, True)
    ]


def test_more_commits_than_github_lists(world, collect):
    """GitHub lists at most 250 commits. The authors of the others are unknown, and therefore whether an approval is
    independent."""
    made = world.repositories[PAY]
    merged(
        made,
        before=lambda pull: [
            history.amend(made, pull, "bo", {"y": b"%d" % number}, f"{DAY}10:00:00Z") for number in range(250)
        ],
    )
    with GitHub(world) as github:
        (found,) = [change for change in of(collect(github, repositories=[PAY])) if change.number == 13]
    assert (found.entered, found.approvals, found.people) == ("pull request", None, None)


def test_accounts_that_are_gone(world, collect):
    """Whether the approval of a deleted account counted is unknown. A deleted author has no effect."""
    made = world.repositories[PAY]
    merged(made, reviewer=None)
    merged(made, author=None)
    with GitHub(world) as github:
        evidence = collect(github)
    first, second = (change for change in of(evidence) if change.number > 12)
    assert first.approvals is None
    assert "a deleted account" in next(gap.reason for gap in evidence.gaps if gap.kind == "change.approvals")
    assert counts(second)
    assert second.merged_by == UNKNOWN_ACTOR


def test_without_the_pull_requests_pushes_are_still_seen(world, collect):
    """Without the permission for pull requests, approvals are unknown, but pushes are still detected."""
    world.tokens[compliant.AUDITOR].permissions["pull_requests"] = ""
    with GitHub(world) as github:
        evidence = collect(github, compliant.AUDITOR)
    found = of(evidence, SHOP)
    assert [change.entered for change in found].count("push") == 1
    assert {change.approvals for change in found if change.entered == "pull request"} == {None}
    hints = {gap.hint for gap in evidence.gaps if gap.kind == "change.approvals"}
    assert hints == {"Grant the token the permission Pull requests: read."}


def test_an_answer_that_is_whole_only_in_part(world, collect):
    """If a GraphQL response contains errors, everything in it is unknown."""
    with GitHub(world) as github:
        github.order(
            "/graphql",
            errors=[{"type": "FORBIDDEN", "message": "Resource protected by organization SAML enforcement."}],
        )
        evidence = collect(github)
    assert not evidence.change
    assert {("change", PAY), ("change", SHOP)} <= lost(evidence)


def test_a_server_that_stumbles_changes_nothing(world, collect):
    """After a single 502, the request is repeated, with the same facts."""
    with GitHub(world) as github:
        sound = collect(github)
        github.order("/repos/*/activity", status=502, times=1)
        github.order("/graphql", status=502, times=1)
        again = collect(github)
    assert msgspec.json.encode(dict(again.change)) == msgspec.json.encode(dict(sound.change))


def test_a_quota_that_runs_out_half_way(world, collect):
    """Earlier facts remain, and the gaps contain the time when the quota is reset."""
    with GitHub(world) as github:
        collect(github, repositories=[PAY])
        asked = [request.path for request in github.log if request.path != "/graphql"]
    before = next(number for number, path in enumerate(asked) if "/activity" in path)
    with GitHub(world, limit=before) as github:
        evidence = collect(github, repositories=[PAY])
    assert evidence.hosted_repository
    assert {("change", PAY), ("branch.created", PAY), ("bypass_use", PAY)} <= lost(evidence)
    assert "rate limit of GitHub is exceeded until" in next(gap.reason for gap in evidence.gaps if gap.kind == "change")


def test_who_has_left_since_approved_all_the_same(world, collect):
    """GitHub returns only the current access. An account that pushed before and after a review had write access."""
    made = world.repositories[PAY]
    merged(made, author="dina", reviewer="bo")
    merged(made, author="bo", reviewer="dina")
    history.propose(made, "dina", "feat: y", {"y": b""}, f"{DAY}23:00:00Z")
    for team in world.organizations["my-org"].teams.values():
        team.members.pop("dina", None) if isinstance(team.members, dict) else team.members.discard("dina")
    world.organizations["my-org"].members.discard("dina")
    with GitHub(world) as github:
        change = of(collect(github))[-1]
    assert [(approval.by, approval.left) for approval in change.approvals] == [("dina", True)]
    assert counts(change)


def test_whose_accounts_wrote_a_change(world, collect):
    """These are the accounts that opened the pull request, wrote and pushed it. Data in a commit can be forged, for
    example with the name of a bot, and only counts if GitHub shows who pushed it."""
    made, bot = world.repositories[PAY], "release-bot[bot]"

    def by(actor):
        """One more commit under the bot's name, pushed by somebody; by nobody whom GitHub shows, if that is ""."""

        def more(pull):
            history.amend(made, pull, bot, {"y": b"1"}, f"{DAY}10:00:00Z")
            made.activity[-1]["actor"] = actor
            if not actor:
                made.activity.pop()

        return more

    merged(made, author=bot)
    merged(made, author=bot, before=lambda pull: history.amend(made, pull, "bo", {"y": b"1"}, f"{DAY}10:00:00Z"))
    merged(made, author=bot, before=by("dina"))
    merged(made, author=bot, before=by(""))
    history.people(world, "release-bot")
    merged(made, author="release-bot")
    with GitHub(world) as github:
        evidence = collect(github, repositories=[PAY])
    assert [change.accounts for change in of(evidence)[-5:]] == [
        [bot],
        ["bo", bot],
        ["dina", bot],
        ["?", bot],
        ["release-bot"],
    ]


@pytest.mark.parametrize("day", ["2026-09-04", "2026-07-04"])
def test_an_earlier_push_does_not_prove_the_access_of_a_former_member(world, collect, day):
    """The access can have ended between the push and the review."""
    made = world.repositories[PAY]
    made.rulesets = []
    history.people(world, "lou")
    first = made.activity[0]
    between = [{**first, "ref": f"refs/heads/{number}", "timestamp": "2026-09-20T09:00:00Z"} for number in range(100)]
    made.activity[:0] = [{**first, "actor": "lou", "timestamp": f"{day}T09:00:00Z"}, *between]
    merged(made, author="bo", reviewer="lou")
    with GitHub(world) as github:
        evidence = collect(github, since="28d", repositories=[PAY])
    assert of(evidence)[-1].approvals is None


def _more(made, pull, actor, time="10:00", **fields):
    when = time if time.count(":") == 2 else f"{time}:00"
    return history.amend(made, pull, actor, {"y": time.encode()}, f"{DAY}{when}Z", **fields)


def _move_to_fork(made, pull):
    """The activity log of a repository does not contain pushes to its forks."""
    made.activity[:] = [entry for entry in made.activity if not entry["ref"].endswith(f"/{pull.branch}")]


def _combine(made, pull, actor, time="10:30", **fields):
    return history.combine(made, pull, actor, f"{DAY}{time}:00Z", **fields)


@pytest.mark.parametrize(
    "before",
    {
        "the reviewer pushed last": lambda made, pull: (_more(made, pull, "dina"), _combine(made, pull, "bo")),
        "the author pushed again": lambda made, pull: (
            _more(made, pull, "dina"),
            _more(made, pull, "bo", "10:10"),
            _combine(made, pull, "bo"),
        ),
        "combined twice": lambda made, pull: (
            _more(made, pull, "dina"),
            _combine(made, pull, "bo", "10:10"),
            _more(made, pull, "bo", "10:20"),
            _combine(made, pull, "bo"),
        ),
        "combined before the pull request": lambda made, pull: (
            _more(made, pull, "dina"),
            _combine(made, pull, "bo", event=False),
        ),
        "more commits afterwards": lambda made, pull: (
            _more(made, pull, "dina"),
            _combine(made, pull, "bo", "10:10"),
            _more(made, pull, "bo", "10:20"),
        ),
        "an accepted suggestion": lambda made, pull: (
            _more(made, pull, "bo", message="Fix\n\nCo-authored-by: dina <dina@users.noreply.github.com>"),
            _combine(made, pull, "bo"),
        ),
        "the branch of a fork": lambda made, pull: (
            _more(made, pull, "dina"),
            _combine(made, pull, "bo"),
            _move_to_fork(made, pull),
        ),
        "an earlier commit in a fork": lambda made, pull: (
            _more(made, pull, "dina"),
            _more(made, pull, "bo", "10:10"),
            _more(made, pull, "bo", "10:20"),
            _combine(made, pull, "bo"),
            _move_to_fork(made, pull),
        ),
        "combined twice in a fork": lambda made, pull: (
            _more(made, pull, "dina"),
            _more(made, pull, "bo", "10:05"),
            _combine(made, pull, "bo", "10:10"),
            _more(made, pull, "bo", "10:20"),
            _combine(made, pull, "bo"),
            _move_to_fork(made, pull),
        ),
        "more than 100 commits in a fork": lambda made, pull: (
            *(_more(made, pull, "bo", f"10:00:{second:02}") for second in range(60)),
            *(_more(made, pull, "bo", f"10:01:{second:02}") for second in range(50)),
            _more(made, pull, "dina", "10:02"),
            _more(made, pull, "bo", "10:10"),
            _combine(made, pull, "bo"),
            _move_to_fork(made, pull),
        ),
        "several commits in one push": lambda made, pull: (
            _more(made, pull, "dina"),
            made.activity.pop(),
            _more(made, pull, "bo", "10:10"),
            made.activity[-1].update(before=pull.commits[0]),
            _combine(made, pull, "bo"),
        ),
    }.items(),
    ids=lambda case: case[0],
)
def test_reviewer_contributed_to_combined_commits(world, collect, before):
    """A force push that combines all commits into one also hides who pushed or wrote them."""
    made = world.repositories[PAY]
    merged(made, before=lambda pull: before[1](made, pull))
    with GitHub(world) as github:
        change = of(collect(github, repositories=[PAY]))[-1]
    assert change.people == ["bo", "dina"]
    assert [(approval.by, approval.independent, approval.current) for approval in change.approvals] == [
        ("dina", False, True)
    ]


def _update_branch(made, pull, actor):
    """Merge the base branch with the button "Update branch"."""
    tip = made.branches[pull.base]
    own = history.commit(
        made,
        made.commits[pull.head].files,
        "Merge branch 'main' into change",
        f"{DAY}10:00:00Z",
        actor,
        parents=(pull.head, tip),
    )
    history.push(made, pull.branch, own.sha, actor, f"{DAY}10:00:00Z")
    pull.commits.append(own.sha)


def _base_on_other_pull(made, pull, author):
    """The branch first contained another pull request, which was merged before. The next force push removes it."""
    other = history.propose(made, author, "feat: base", {"base": b"1"}, f"{DAY}08:00:00Z")
    _more(made, other, author, "08:10")
    history.review(made, other, "bo", f"{DAY}08:20:00Z")
    old = made.commits[pull.head]
    own = history.commit(
        made, old.files, "feat: on top", f"{DAY}08:30:00Z", "bo", parents=(other.head,), committer="bo"
    )
    history.merge(made, other, "bo", f"{DAY}08:40:00Z")
    history.push(made, pull.branch, own.sha, "bo", f"{DAY}08:50:00Z")
    _move_to_fork(made, pull)


def _earlier_use_of_the_branch(made, pull, *, again):
    """The reviewer merged another pull request from this branch before. `again`: whether it was created again."""
    entries = [
        {"after": sha, "before": before, "activity_type": kind, "timestamp": f"{DAY}0{hour}:00:00Z", "actor": "dina"}
        for hour, (before, sha, kind) in enumerate(
            [("0" * 40, "a" * 40, "branch_creation"), ("a" * 40, "b" * 40, "push")]
            + ([("b" * 40, "0" * 40, "branch_deletion")] if again else [])
        )
    ]
    place = next(number for number, entry in enumerate(made.activity) if entry["ref"].endswith(f"/{pull.branch}"))
    made.activity[place:place] = [{**entry, "ref": f"refs/heads/{pull.branch}"} for entry in entries]
    made.activity[place + len(entries)]["activity_type"] = "branch_creation" if again else "force_push"


@pytest.mark.parametrize(
    "before",
    {
        "updated from the base branch": lambda made, pull: _update_branch(made, pull, "dina"),
        "name of an earlier branch": lambda made, pull: _earlier_use_of_the_branch(made, pull, again=True),
        "rebased by the author": lambda made, pull: _more(made, pull, "bo"),
        "several commits in a fork": lambda made, pull: (
            _more(made, pull, "bo"),
            _more(made, pull, "bo", "10:10"),
            _move_to_fork(made, pull),
        ),
        "based on a pull request of the reviewer": lambda made, pull: _base_on_other_pull(made, pull, "dina"),
    }.items(),
    ids=lambda case: case[0],
)
def test_reviewer_did_not_contribute_to_combined_commits(world, collect, before, monkeypatch):
    """The removed commits and pushes of the reviewer contain no change of this pull request."""
    monkeypatch.setattr(replaced, "is_signed_by_github", lambda commit: commit["message"].startswith("Merge "))
    made = world.repositories[PAY]
    merged(made, before=lambda pull: (before[1](made, pull), _combine(made, pull, "bo")))
    with GitHub(world) as github:
        change = of(collect(github, repositories=[PAY]))[-1]
    assert change.people == ["bo"]
    assert counts(change)


@pytest.mark.parametrize("approved", [True, False])
@pytest.mark.parametrize("reason", ["deleted", "deleted in a fork", "no access"])
def test_unreadable_replaced_commits(world, collect, reason, approved):
    """It is then unknown whether the reviewer wrote a part of the change. Without an approval, this does not matter."""
    made = world.repositories[PAY]

    def before(pull):
        _more(made, pull, "dina")
        _more(made, pull, "bo", "10:10")
        head = pull.head
        _combine(made, pull, "bo")
        if reason != "deleted":
            _move_to_fork(made, pull)
        if reason != "no access":
            pull.events[-1]["beforeCommit"] = None
            made.commits.pop(head)

    merged(made, reviewer="sam", before=before)
    if not approved:
        made.pulls[max(made.pulls)].reviews[-1].state = "CHANGES_REQUESTED"
    with GitHub(world) as github:
        if reason == "no access":
            github.order("/repos/my-org/pay/compare/*", status=404)
        evidence = collect(github, repositories=[PAY])
    change = of(evidence)[-1]
    assert change.approvals == (None if approved else [])
    assert any(gap.kind == "change.approvals" for gap in evidence.gaps) == approved


def test_long_lived_branch_that_was_reset(world, collect):
    """After a release, `develop` is reset to the production branch. Earlier pushes belong to earlier changes."""
    made = world.repositories[PAY]
    first = history.propose(made, "dina", "feat: a", {"a": b"1"}, f"{DAY}01:00:00Z", branch="develop")
    history.review(made, first, "bo", f"{DAY}02:00:00Z")
    history.merge(made, first, "bo", f"{DAY}03:00:00Z")
    history.push(made, "develop", made.branches["main"], "bo", f"{DAY}04:00:00Z", kind="force_push")
    second = history.propose(made, "bo", "feat: b", {"b": b"1"}, f"{DAY}05:00:00Z", branch="develop")
    _combine(made, second, "bo", "06:00")
    history.review(made, second, "dina", f"{DAY}07:00:00Z")
    history.merge(made, second, "bo", f"{DAY}08:00:00Z")
    with GitHub(world) as github:
        change = of(collect(github, repositories=[PAY]))[-1]
    assert change.people == ["bo"]
    assert counts(change)


@pytest.mark.parametrize("configured", ["dina", "DINA", "di*"])
def test_approvals_of_machine_accounts_do_not_count(world, collect, configured):
    """GitHub does not show that a program uses an ordinary account."""
    merged(world.repositories[PAY])
    with GitHub(world) as github:
        change = of(collect(github, repositories=[PAY], scope=f"scope: {{machine_accounts: ['{configured}']}}\n"))[-1]
    assert [(approval.by, approval.independent, approval.current) for approval in change.approvals] == [
        ("dina", False, True)
    ]


def test_a_cycle_of_parents_is_an_incomplete_line():
    assert History(parents={"a": ["b"], "b": ["a"]}).first_parent_commits("a", set()) == ["a"]
