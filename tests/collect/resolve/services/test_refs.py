"""Rules must cover all branches and tags that can deploy, also those that do not exist yet."""

from itertools import product
from urllib.parse import quote

import pytest

from auditor.collect.resolve.services.refs import intersect, is_accepted, list_examples, of_environment
from auditor.readers.text.ref_patterns import matches
from tests.collect.resolve.services import organization as org
from tests.collect.resolve.services.cases import application
from tests.collect.resolve.services.laws import check_lost_facts
from tests.collect.resolve.services.organization import FORBIDDEN, PAGE, PAY
from tests.servers.github import patterns

GET = f"GET /repos/{PAY}"
CLASSIC = 'POST /graphql#classic rules {"owner":"my-org","repository":"pay"}'
PROTECTED = f"{GET}/branches?protected=true&{PAGE}"
REVIEW = {
    "required_approving_review_count": 1,
    "dismiss_stale_reviews_on_push": True,
    "require_last_push_approval": True,
}
LOCKED = "creation update deletion"
ADMIN = {"actor_type": "RepositoryRole", "actor_id": 5, "bypass_mode": "always"}


def ruleset(include, rules, exclude=(), bypass=(), target="branch"):
    """Return a ruleset. `bypass`: None if GitHub does not show the list."""
    folder = "refs/heads/" if target == "branch" else "refs/tags/"
    names = [name if name.startswith("~") else folder + name for name in include.split()]
    return {
        "target": target,
        "enforcement": "active",
        "conditions": {"ref_name": {"include": names, "exclude": [folder + name for name in exclude]}},
        "rules": [{"type": name, "parameters": REVIEW if name == "pull_request" else {}} for name in rules.split()],
    } | ({} if bypass is None else {"bypass_actors": list(bypass)})


def tags(include, rules=LOCKED, **options):
    return ruleset(include, rules, target="tag", **options)


def classic(pattern, *, reviews=True, deletions=False, restricted=False):
    """Return a classic rule that applies to administrators, as GraphQL does."""
    flags = ["requiresApprovingReviews", "dismissesStaleReviews", "requireLastPushApproval"]
    return dict.fromkeys(flags, reviews) | {
        "pattern": pattern,
        "isAdminEnforced": True,
        "allowsDeletions": deletions,
        "blocksCreations": restricted,
        "restrictsPushes": restricted,
        "lockBranch": False,
        "requiredApprovingReviewCount": int(reviews),
        "requiresCodeOwnerReviews": False,
        "pushAllowances": {"nodes": []},
        "bypassPullRequestAllowances": {"nodes": []},
    }


def add_branch(answers, name, rulesets, rules, *, exists):
    """Add the responses about one branch, and return whether it has a rule."""
    ref, path = f"refs/heads/{name}", quote(name, safe="")
    entries = [
        rule | {"ruleset_id": one["id"]}
        for one in rulesets
        if one["target"] == "branch"
        and patterns.hits(one["conditions"]["ref_name"]["include"], ref)
        and not patterns.hits(one["conditions"]["ref_name"]["exclude"], ref)
        for rule in one["rules"]
    ]
    answers.setdefault(f"{GET}/rules/branches/{path}?{PAGE}", []).extend(entries)
    rule = next((rule for rule in rules if exists and patterns.matches(rule["pattern"], name)), None)
    reviews = {"required_approving_review_count": 1, "dismiss_stale_reviews": True, "require_last_push_approval": True}
    answers[f"{GET}/branches/{path}/protection"] = (
        {"enforce_admins": {"enabled": True}, "allow_deletions": {"enabled": rule["allowsDeletions"]}}
        | ({"required_pull_request_reviews": reviews} if rule["requiresApprovingReviews"] else {})
        if rule
        else {"status": 404, "body": {"message": "Branch not protected" if exists else "Branch not found"}}
    )
    return bool(rule or entries)


def collect(
    folder, allowed, *rulesets, rules=(), branches=(), production=(), changes=None, files=None, name="production"
):
    """Return the evidence of a service whose environment allows `main` and `allowed`, or "protected" branches."""
    refs = ["branch main", *([allowed] if " " in allowed else [])]
    answers = org.github(environments={name: org.environment(refs=refs)})
    if allowed == "protected":
        policy = {"protected_branches": True, "custom_branch_policies": False}
        answers[f"{GET}/environments?{PAGE}"]["environments"][0]["deployment_branch_policy"] = policy
    numbered = [one | {"id": number, "name": f"rules-{number}"} for number, one in enumerate(rulesets, 50)]
    answers |= {f"{GET}/rulesets/{one['id']}?includes_parents=true": one for one in numbered}
    for target in ("branch", "tag"):
        listed = [one for one in numbered if one["target"] == target]
        answers[f"{GET}/rulesets?includes_parents=true&targets={target}&{PAGE}"] = listed
    connection = {"nodes": list(rules), "pageInfo": {"hasNextPage": False}}
    answers[CLASSIC] = {"data": {"repository": {"branchProtectionRules": connection}}}
    existing = ["main", *branches]
    answers[f"{GET}/branches?{PAGE}"] = [{"name": branch} for branch in existing]
    answers[PROTECTED] = [
        {"name": branch}
        for branch in dict.fromkeys([*existing, "live"])
        if add_branch(answers, branch, numbered, rules, exists=branch in existing) and branch in existing
    ]
    answers = {key: value for key, value in (answers | (changes or {})).items() if value is not None}
    scope = {"namespaces": ["prod"], "environments": ["production"], "branches": list(production)}
    return org.collect(folder, files or org.workflow(environment=name), answers, production=scope)


def case(interval, says, allowed, *rulesets, **options):
    return interval, says, allowed, rulesets, options


ONE, TWO, OPEN = (1, 1), (2, 2), (1, 2)
LIVE, RELEASES = {"branches": ["live"]}, {"branches": ["release/1"]}
ROLE = {"files": org.workflow(org.WITH_ROLE) | org.trust("ref:refs/tags/v*")}
MAIN = classic("main")
ACTION = {"uses": f"{PAY}/actions/setup@live"}
INPUT = {"files": org.workflow([ACTION, *org.WITH_SECRET], environment="production"), **LIVE}
TRUSTED = {"files": org.workflow(org.WITH_ROLE) | org.trust("ref:refs/heads/live"), **LIVE}
ARGO, VERSIONS = {"files": application(revision="live"), **LIVE}, {"files": application(revision="1.*")}
CASES = {
    "tags without rules": case(ONE, "the new tag `v9`", "tag v*"),
    "narrower tag rules": case(ONE, "to `v*` without", "tag v*", tags("v*.*.*")),
    "equal tag rules": case(TWO, "", "tag v*", tags("v*")),
    "wider tag rules": case(TWO, "", "tag v[0-9]*", tags("v*")),
    "two rulesets cover the tags": case(TWO, "", "tag v[12].*", tags("v1.*"), tags("v2.*")),
    "rules in two rulesets": case(TWO, "", "tag v*", tags("v*", "creation"), tags("~ALL", "update")),
    "all tags are allowed and locked": case(TWO, "", "tag *", tags("~ALL")),
    "excluded tags": case(ONE, "`v-rc`", "tag v*", tags("v*", exclude=["v*-rc*"])),
    "tags can be moved": case(ONE, "the existing tag", "tag v*", tags("v*", "creation deletion non_fast_forward")),
    "tags can be deleted, but not created": case(TWO, "", "tag v*", tags("v*", "creation update")),
    "one tag can be recreated": case(ONE, "recreated `stable`", "tag stable", tags("stable", "update")),
    "administrators create tags": case(ONE, "an administrator", "tag v*", tags("v*", bypass=[ADMIN])),
    "a second ruleset stops them": case(TWO, "", "tag v*", tags("v*", bypass=[ADMIN]), tags("~ALL")),
    "hidden bypass list": case(OPEN, "Ask an administrator", "tag v*", tags("v*", bypass=None)),
    "a role accepts slashes": case((1, 1), "`v9/9`", "", tags("v*"), **ROLE),
    "the rules cover slashes": case(TWO, "", "", tags("v* v*/**/*"), **ROLE),
    "a branch without rules": case(ONE, "`live`", "branch live", **LIVE),
    "force pushes, no pull request": case(ONE, "`live`", "branch live", ruleset("live", "deletion"), **LIVE),
    "a reviewed branch": case(TWO, "", "branch live", ruleset("live", "pull_request deletion"), **LIVE),
    "it can be deleted": case(ONE, "recreated `live`", "branch live", ruleset("live", "pull_request"), **LIVE),
    "it cannot be created": case(TWO, "", "branch live", ruleset("live", "pull_request creation"), **LIVE),
    "a production branch can be deleted": case(
        ONE, "Restrict deletions", "branch live", ruleset("live", "pull_request"), production=["live"], **LIVE
    ),
    "administrators can delete it": case(
        ONE, "recreated", "branch live", ruleset("live", "pull_request"), ruleset("live", "deletion", bypass=[ADMIN]), **LIVE
    ),
    "administrators bypass its reviews": case(
        ONE, "bypasses", "branch live", ruleset("live", "pull_request", bypass=[ADMIN]), ruleset("live", "deletion"), **LIVE
    ),
    "a classic rule": case(TWO, "", "branch live", rules=[classic("live")], **LIVE),
    "it allows deletions": case(ONE, "recreated", "branch live", rules=[classic("live", deletions=True)], **LIVE),
    "a missing branch": case(ONE, "the new branch `live`", "branch live", ruleset("live", "pull_request deletion")),
    "it stays missing": case(TWO, "", "branch live", ruleset("live", "creation")),
    "new release branches": case(
        ONE, "Restrict creations", "branch release/*", ruleset("release/*", "pull_request deletion"), **RELEASES
    ),
    "no new release branches": case(TWO, "", "branch release/*", ruleset("release/*", "pull_request creation"), **RELEASES),
    "old release branches": case(ONE, "`release/1`", "branch release/*", ruleset("release/*", "creation"), **RELEASES),
    "one is excluded": case(
        ONE, "`release/1`", "branch release/*", ruleset("release/*", LOCKED, exclude=["release/1"]), **RELEASES
    ),
    "maintainers create them": case(
        ONE, "a maintainer", "branch release/*", rules=[classic("release/*", restricted=True)]
    ),
    "unread classic rules": case(OPEN, "Administration: read", "branch release/*", changes={CLASSIC: FORBIDDEN}),
    "only main is protected": case(TWO, "", "protected", rules=[MAIN], **LIVE),
    "a weak protected branch": case(ONE, "`live`", "protected", rules=[MAIN, classic("live", reviews=False)], **LIVE),
    "a strong protected branch": case(TWO, "", "protected", rules=[MAIN, classic("live")], **LIVE),
    "a protected pattern": case(ONE, "`release/9`", "protected", rules=[MAIN, classic("release/*")]),
    "a ruleset may count": case(OPEN, "without a classic rule", "protected", ruleset("live", "deletion"), rules=[MAIN], **LIVE),
    "nothing is protected": case(ONE, "a new branch", "protected", changes={f"{GET}/rules/branches/main?{PAGE}": []}),
    "unread protected branches": case(
        OPEN, "Administration: read", "protected", rules=[MAIN], changes={CLASSIC: FORBIDDEN}
    ),
    "an action in a weak branch": case(ONE, "`live`", "", **INPUT),
    "an action in a reviewed branch": case(TWO, "", "", ruleset("live", "pull_request deletion"), **INPUT),
    "a role accepts a weak branch": case(ONE, "`live`", "", **TRUSTED),
    "a role accepts a reviewed branch": case(TWO, "", "", ruleset("live", "pull_request deletion"), **TRUSTED),
    "Argo CD tracks a weak branch": case(ONE, "Restrict deletions", "", **ARGO),
    "Argo CD tracks a reviewed branch": case(TWO, "", "", ruleset("live", "pull_request deletion"), **ARGO),
    "Argo CD accepts versions without v": case(ONE, "`9.9.9`", "", tags("v*"), **VERSIONS),
    "another environment for main": case(TWO, "", "", name="release"),
    "another environment for tags": case(ONE, "the new tag `v9`", "tag v*", name="release"),
}  # fmt: skip


@pytest.mark.parametrize("name", CASES)
def test_people(tmp_path, name):
    interval, says, allowed, rulesets, options = CASES[name]
    evidence = collect(tmp_path, allowed, *rulesets, **options)
    service = evidence.service[PAY]
    texts = [text for path in service.paths for text in (path.summary, *(step.text for step in path.steps))]
    texts += [fix.text for fix in service.fixes]
    texts += [f"{gap.reason} {gap.hint}" for gap in evidence.gaps if gap.kind == "service.exact"]
    assert (service.least, service.most or 2) == interval, texts
    assert says in " ".join(texts)
    assert bool(service.fixes) or interval != ONE


@pytest.mark.parametrize(("rulesets", "interval"), [([], TWO), ([ruleset("live", "deletion")], OPEN)])
def test_a_branch_with_a_ruleset_may_read_the_key_of_an_app(tmp_path, rulesets, interval):
    """The App can approve pull requests, and its environment allows "Protected branches only"."""
    step = {"uses": "actions/create-github-app-token@v2", "with": {"app-id": 7, "private-key": "${{ secrets.KEY }}"}}
    files = org.workflow(org.WITH_ROLE) | org.trust("ref:refs/heads/main")
    job = {"runs-on": "ubuntu-24.04", "environment": "bot", "steps": [step]}
    files["pay/.github/workflows/bot.yml"] = {"on": org.ON_MAIN, "jobs": {"bot": job}}
    app = {"app_id": 7, "app_slug": "bot", "repository_selection": "all"}
    app["permissions"] = {"contents": "write", "pull_requests": "write"}
    changes = {
        f"GET /orgs/my-org/installations?{PAGE}": {"total_count": 1, "installations": [app]},
        f"{GET}/environments/bot/secrets?{PAGE}": {"total_count": 1, "secrets": [{"name": "KEY"}]},
    }
    evidence = collect(tmp_path, "protected", *rulesets, rules=[MAIN], changes=changes, files=files, name="bot", **LIVE)
    assert org.interval(evidence) == interval


def test_earlier_recordings_do_not_evaluate_other_protected_branches(tmp_path):
    evidence = collect(tmp_path, "protected", rules=[MAIN], changes={CLASSIC: None, PROTECTED: None})
    assert org.interval(evidence) == TWO
    assert any("protected branches" in line for line in evidence.service[PAY].not_evaluated)


def test_rules_of_other_branches_are_read_only_if_they_can_deploy(tmp_path):
    assert list(collect(tmp_path, "", **LIVE).ref_rules) == [f"{PAY}#refs/tags"]


@pytest.mark.parametrize("name", ["a weak protected branch", "it cannot be created", "no new release branches"])
def test_lost_facts_settle_nothing(tmp_path, name):
    _, _, allowed, rulesets, options = CASES[name]
    check_lost_facts(collect(tmp_path, allowed, *rulesets, **options))


@pytest.mark.parametrize("accepted", ["tag v*", of_environment("tag v*"), of_environment("tag v?/*"), "tag *1"])
def test_examples_have_every_combination_of_rules(accepted):
    rules = ("v*", "v*.*", "**/1", "v[0-8]*")
    names = ["".join(letters) for length in range(1, 6) for letters in product("v19./", repeat=length)]
    valid = [name for name in names if all(part and part == part.strip(".") for part in name.split("/"))]
    examples = list_examples(accepted, "", rules, ["v9", "v1"])

    def combinations(names):
        return {tuple(matches(rule, name) for rule in rules) for name in names if is_accepted(accepted, name)}

    assert combinations(examples) >= combinations(
        name for name in valid if ".." not in name and name not in {"v9", "v1"}
    )
    assert all(is_accepted(accepted, name) and name not in {"v9", "v1"} for name in examples)


def test_an_intersection_has_the_limits_of_both_sets():
    both = intersect(of_environment("tag v*"), "tag *-final")
    assert [is_accepted(both, name) for name in ("v1-final", "v/1-final", "v1")] == [True, False, False]
    assert intersect(of_environment("branch release/*"), "branch release/1/2") is None
    assert intersect("tag v*", "tag release-*") is None
