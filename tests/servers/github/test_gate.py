"""The merge gate of the fake server behaves like GitHub's, and the demo organization has the documented weaknesses."""

import copy
import random

import pytest

from tests.collectors.github.attacks import ways_in
from tests.servers.github import compliant, example_people, history
from tests.servers.github.gate import Proposal, can_dismiss, can_merge, can_push
from tests.servers.github.generated import configuration, reviews, ruleset
from tests.servers.github.world import Actors, Key, Protection, Ruleset

DATE = "2026-11-20T10:00:00Z"


@pytest.fixture
def world():
    return compliant.world()


@pytest.fixture
def pay(world):
    """The repository `pay` without any rule."""
    made = world.repositories["my-org/pay"]
    made.protections, made.rulesets = [], []
    return made


def ways(world, made, branch=""):
    return {(one.actor, one.how) for one in ways_in(world, made, branch)}


def hows(world, made):
    return {how for _, how in ways(world, made)}


def test_nobody_gets_unreviewed_code_into_pay_and_only_the_administrator_into_shop():
    """All attacks by the administrator bypass rules and are recorded."""
    world = compliant.world()
    assert ways(world, world.repositories["my-org/pay"]) == set()
    found = ways_in(world, world.repositories["my-org/shop"])
    assert {one.actor for one in found} == {"ada"}
    assert all(one.decision.waived and one.decision.recorded for one in found)


def test_every_merge_of_the_demo_was_possible():
    """Merges in `pay` follow the rules, and the last one in `shop` bypasses them."""
    world = compliant.world()
    for name, bypassed in (("pay", []), ("shop", [7])):
        made = world.repositories[f"my-org/{name}"]
        decisions = {
            number: can_merge(world, made, pull, pull.merged_by)
            for number, pull in made.pulls.items()
            if pull.merged_at
        }
        assert all(decisions.values()), decisions
        assert [number for number, one in decisions.items() if one.waived] == bypassed


def test_the_demo_holds_the_files_of_the_demo():
    """The head of each default branch equals the folder in fixtures, and releases contain their migrations."""
    world = compliant.world()
    for name in ("pay", "shop"):
        made, folder = world.repositories[f"my-org/{name}"], compliant.DEMO / "my-org" / name
        files = {
            path.relative_to(folder).as_posix(): example_people.remove_prefix(path.read_bytes())
            for path in folder.rglob("*")
            if path.is_file() and path.name not in {"releases.yaml", "translations.yml"}
        }
        assert made.commits[made.branches["main"]].files == files
        for tag, sha in made.tags.items():
            held = {path for path in made.commits[sha].files if path.startswith("migrations/")}
            assert f"{tag}: [{', '.join(sorted(held))}]" in (folder / "releases.yaml").read_text()


def test_without_rules_every_way_is_open(world, pay):
    """Everyone with write access can add code, including workflows and Apps."""
    found = ways(world, pay)
    assert {"push", "force", "own", "amended", "borrowed"} == {how for _, how in found}
    assert {actor for actor, _ in found} == {
        "ada",
        "bo",
        "cleo",
        "dina",
        "eli",
        "sam",
        "release-bot[bot]",
        "github-actions[bot]",
    }


def test_a_classic_rule_binds_administrators_only_if_it_says_so(world, pay):
    """Force pushes and deletions are forbidden for everyone."""
    pay.protections = [Protection("main", approvals=1, dismiss_stale=True, last_push=True)]
    assert ways(world, pay) == {("ada", how) for how in ("push", "own", "amended", "borrowed")}
    pay.protections[0].enforce_admins = True
    assert ways(world, pay) == set()


def test_an_exact_name_beats_a_pattern(world, pay):
    """Only one classic rule applies, so that a weak one can replace a strong one."""
    strong = Protection("m*", approvals=1, dismiss_stale=True, last_push=True, enforce_admins=True)
    pay.protections = [strong]
    assert ways(world, pay) == set()
    pay.protections.append(Protection("main", enforce_admins=True))
    assert "push" in hows(world, pay)


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        ({}, ""),
        ({"approvals": None}, "push own amended borrowed"),
        ({"approvals": 0}, "own amended borrowed"),
        ({"last_push": False}, "borrowed"),
        ({"last_push": False, "dismiss_stale": False}, "amended borrowed"),
        ({"dismiss_stale": False}, ""),
    ],
    ids=str,
)
def test_which_way_each_setting_closes(world, pay, given, expected):
    """Dismissing stale approvals does not prevent a person from pushing to another pull request and approving it.
    Requiring approval of the last push does."""
    pay.protections = [
        Protection(
            "main", **{"approvals": 1, "dismiss_stale": True, "last_push": True, "enforce_admins": True, **given}
        )
    ]
    assert hows(world, pay) == set(expected.split())


def test_who_may_skip_the_pull_request(world, pay):
    """An allowance applies to its team. GitHub does not document whether this is also true if the rule applies to
    administrators."""
    pay.protections = [
        Protection("main", approvals=1, dismiss_stale=True, last_push=True, allowances=Actors(teams=["dba"]))
    ]
    assert {actor for actor, how in ways(world, pay) if how == "push"} == {"ada", "dina"}
    pay.protections[0].enforce_admins = True
    assert {actor for actor, how in ways(world, pay) if how == "push"} == world.organizations["my-org"].teams[
        "dba"
    ].members


def test_a_workflow_may_approve_for_its_author(world, pay):
    """This requires the repository setting. If code owners must approve, only they can use it."""
    pay.workflow["can_approve_pull_request_reviews"] = True
    pay.protections = [Protection("main", approvals=1, dismiss_stale=True, last_push=True, enforce_admins=True)]
    assert hows(world, pay) == {"workflow"}
    assert "sam" in {actor for actor, _ in ways(world, pay)}
    pay.protections[0].code_owners = True
    assert "sam" not in {actor for actor, _ in ways(world, pay)}


def test_a_bypass_is_of_one_ruleset_only(world, pay):
    """The other ruleset and the classic rule still apply."""
    sets = [Ruleset(number, str(number), [reviews(), {"type": "non_fast_forward"}]) for number in (1, 2)]
    sets[0].bypass_actors = [{"actor_type": "OrganizationAdmin", "actor_id": None, "bypass_mode": "always"}]
    pay.rulesets = sets
    assert ways(world, pay) == set()
    sets[1].enforcement = "evaluate"
    assert {actor for actor, _ in ways(world, pay)} == {"ada"}


@pytest.mark.parametrize(
    ("mode", "expected", "recorded"),
    [("pull_request", "own amended borrowed", True), ("exempt", "push force own amended borrowed", False)],
)
def test_what_a_mode_of_bypass_lets_through(world, pay, mode, expected, recorded):
    """`pull_request` allows merging an own pull request without approval. `exempt` allows everything, and nothing is
    recorded."""
    pay.rulesets = [
        Ruleset(
            1,
            "main",
            [reviews(), {"type": "non_fast_forward"}],
            [{"actor_type": "Team", "actor_id": 302, "bypass_mode": mode}],
        )
    ]
    found = [one for one in ways_in(world, pay) if one.actor == "dina"]
    assert {one.how for one in found} == set(expected.split())
    assert {one.decision.recorded for one in found} == {recorded}


def test_a_role_on_the_bypass_list_stands_for_those_above_it(world, pay):
    """`write` includes everyone with write access."""
    pay.rulesets = [Ruleset(1, "main", [reviews()], [{"actor_type": "RepositoryRole", "actor_id": 4}])]
    assert {"ada", "bo", "sam"} <= {actor for actor, how in ways(world, pay) if how == "push"}


def test_a_deploy_key_pushes_where_deploy_keys_bypass(world, pay):
    """This requires a key with write access."""
    pay.rulesets = [Ruleset(1, "main", [reviews()], [{"actor_type": "DeployKey", "actor_id": None}])]
    assert ways(world, pay) == set()
    pay.keys.append(Key("deploy", 62, read_only=False))
    assert ways(world, pay) == {("key:deploy", "push"), ("key:deploy", "force")}


def test_a_branch_that_may_be_deleted_can_be_made_anew(world, pay):
    """This does not apply to the default branch, which cannot be deleted, and if creation is restricted."""
    history.push(pay, "live", pay.branches["main"], "ada", DATE)
    pay.rulesets = [
        Ruleset(
            1,
            "live",
            [reviews(), {"type": "non_fast_forward"}],
            conditions={"ref_name": {"include": ["refs/heads/live", "~DEFAULT_BRANCH"], "exclude": []}},
        )
    ]
    assert {how for _, how in ways(world, pay, "live")} == {"recreate"}
    assert ways(world, pay) == set()
    pay.rulesets[0].rules.append({"type": "creation"})
    assert ways(world, pay, "live") == set()


def test_a_classic_rule_forbids_deletion_to_everyone(world, pay):
    """This includes administrators to whom the other requirements do not apply."""
    history.push(pay, "live", pay.branches["main"], "ada", DATE)
    pay.protections = [Protection("live", approvals=1)]
    assert not can_push(world, pay, "live", "ada", "delete")
    pay.protections[0].deletions = True
    assert can_push(world, pay, "live", "sam", "delete")


def test_restricted_pushes_hold_neither_maintainers_nor_administrators(world, pay):
    """The restriction applies to pushes and merges of all others."""
    pay.protections = [Protection("main", pushers=Actors(users=["sam"]), enforce_admins=True)]
    assert {actor for actor, how in ways(world, pay) if how == "push"} == {"ada", "bo", "sam"}
    assert {actor for actor, how in ways(world, pay) if how == "own"} == {"ada", "bo", "sam"}


def test_a_locked_branch_takes_nothing(world, pay):
    """Only administrators can push and merge, if the rule does not apply to them."""
    pay.protections = [Protection("main", lock=True)]
    assert {actor for actor, _ in ways(world, pay)} == {"ada"}


def test_force_pushes_are_a_setting_of_their_own(world, pay):
    """They can be allowed for everyone, or for a list that only GraphQL returns. A pull request is still required."""
    pay.protections = [Protection("main", force_pushers=Actors(users=["sam"]))]
    assert {actor for actor, how in ways(world, pay) if how == "force"} == {"sam"}
    pay.protections[0].approvals = 1
    assert not can_push(world, pay, "main", "sam", "force")
    pay.rulesets, pay.protections = [Ruleset(1, "main", [{"type": "non_fast_forward"}])], []
    assert not can_push(world, pay, "main", "sam", "force")


def test_an_author_does_not_approve(world, pay):
    """Approvals by the author do not count."""
    pay.protections = [Protection("main", approvals=1, enforce_admins=True)]
    assert not can_merge(world, pay, Proposal("bo", "bo", {"bo": True, "rita": True}), "bo")
    assert can_merge(world, pay, Proposal("bo", "bo", {"sam": True}), "bo")


def test_ways_to_merge_are_what_all_agree_on(world, pay):
    """The repository, the ruleset and a linear history restrict the merge methods. Without a common method, merging is
    impossible."""
    pay.settings = {"allow_squash_merge": False}
    pay.protections = [Protection("main", linear=True)]
    assert [
        bool(can_merge(world, pay, Proposal("bo", "bo"), "bo", method=one)) for one in ("merge", "squash", "rebase")
    ] == [False, False, True]
    pay.rulesets = [Ruleset(1, "main", [reviews(required_approving_review_count=0, require_code_owner_review=False)])]
    assert can_merge(world, pay, Proposal("bo", "bo"), "bo").refused == ("no way to merge by any method",)


def test_a_team_can_be_asked_for_some_files(world, pay):
    """`required_reviewers` of a ruleset can require a team. A minimum of 0 has no effect."""
    asked = {"file_patterns": ["migrations/"], "minimum_approvals": 1, "reviewer": {"id": 302, "type": "Team"}}
    pay.rulesets = [
        Ruleset(
            1,
            "main",
            [reviews(required_approving_review_count=0, require_code_owner_review=False, required_reviewers=[asked])],
        )
    ]
    decisions = [
        can_merge(world, pay, Proposal("bo", "bo", approvals, paths=("migrations/1.sql",)), "bo")
        for approvals in ({"sam": True}, {"dina": True})
    ]
    assert [one.refused for one in decisions] == [("team 302",), ()]
    asked["minimum_approvals"] = 0
    assert can_merge(world, pay, Proposal("bo", "bo", paths=("migrations/1.sql",)), "bo")


def test_release_tags_are_the_releasers(world):
    """In the demo, only releasers can create, move and delete release tags."""
    made = world.repositories["my-org/pay"]
    for how in ("create", "push", "delete"):
        able = {
            actor
            for actor in ("ada", "bo", "release-bot[bot]")
            if can_push(world, made, "refs/tags/v1.2.0", actor, how)
        }
        assert able == {"release-bot[bot]"}
    assert can_push(world, made, "refs/tags/nightly", "bo", "create")


def test_reviews_of_a_real_pull_request(world):
    """A change after the approval requires a new one. A request for changes blocks the merge until it is dismissed."""
    made = world.repositories["my-org/pay"]
    pull = history.propose(made, "bo", "feat: more", {"migrations/007.sql": b"select 1;"}, DATE)
    made.commits[pull.head].checks.append(
        {"name": compliant.CHECK, "app": "gocdnext", "conclusion": "success", "completed_at": DATE}
    )
    assert "code owners of migrations/007.sql" in can_merge(world, made, pull, "bo").refused
    history.review(made, pull, "dina", DATE)
    assert can_merge(world, made, pull, "bo")
    objection = history.review(made, pull, "eli", DATE, "CHANGES_REQUESTED")
    assert can_merge(world, made, pull, "bo").refused == ("changes requested",)
    assert [actor for actor in ("bo", "cleo", "ada") if can_dismiss(world, made, "main", actor)] == ["cleo", "ada"]
    history.dismiss(pull, objection, "cleo", DATE)
    assert can_merge(world, made, pull, "bo")
    history.amend(made, pull, "bo", {"migrations/007.sql": b"drop table payers;"}, DATE)
    assert {"0 of 1 approvals", f"check {compliant.CHECK}"} <= set(can_merge(world, made, pull, "bo").refused)


def test_a_check_counts_only_from_the_app_that_is_named(world):
    """Otherwise, everyone with write access can report a successful status."""
    made = world.repositories["my-org/pay"]
    pull = history.propose(made, "bo", "feat: more", {"migrations/007.sql": b"select 1;"}, DATE)
    history.review(made, pull, "dina", DATE)
    made.commits[pull.head].statuses.append(
        {"context": compliant.CHECK, "state": "success", "creator": "bo", "created_at": DATE}
    )
    assert can_merge(world, made, pull, "bo").refused == (f"check {compliant.CHECK}",)
    made.protections[0].checks = [(compliant.CHECK, None)]
    made.rulesets[0].rules.pop()
    assert can_merge(world, made, pull, "bo")


SEEDS = range(80)


def test_another_ruleset_never_opens_a_way():
    """An additional ruleset never allows anything, independently of the order."""
    for seed in SEEDS:
        world, made = configuration(seed)
        before = ways(world, made)
        made.rulesets.insert(0, ruleset(random.Random(seed), 99))
        assert ways(world, made) <= before, seed
        added = ways(world, made)
        made.rulesets.reverse()
        assert ways(world, made) == added, seed


def test_another_bypass_never_closes_a_way():
    """An additional bypass actor never reduces what anyone can do."""
    for seed in SEEDS:
        world, made = configuration(seed)
        before = ways(world, made)
        for one in made.rulesets:
            one.bypass_actors = [
                *copy.deepcopy(one.bypass_actors),
                {"actor_type": "Team", "actor_id": 31, "bypass_mode": "always"},
            ]
        after = ways(world, made)
        assert before <= after, seed
        assert {actor for actor, _ in after - before} <= {"wes", "mia"}, seed


def test_generated_worlds_are_of_both_kinds():
    """Some worlds are secure and some are not, and a seed always has the same result."""
    found = [bool(ways(*configuration(seed))) for seed in SEEDS]
    assert 0.2 < sum(found) / len(found) < 0.8
    assert found == [bool(ways(*configuration(seed))) for seed in SEEDS]
