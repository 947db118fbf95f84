"""The REST API of the fake server behaves like GitHub's."""

import base64
import io
import json
import tarfile
from dataclasses import replace
from urllib.parse import quote, urlsplit

import msgspec
import pytest

from tests import answering, auditing
from tests.servers.github import compliant, history, rest, shapes
from tests.servers.github.asking import ask, follow
from tests.servers.github.compliant import ADMINISTRATOR, AUDITOR, READER
from tests.servers.github.server import GitHub

PAY = "/repos/my-org/pay"


def test_what_a_token_may_not_see_is_absent(github):
    """Without write access, a ruleset has no key `bypass_actors`, and a repository has no merge settings."""
    assert ask(github, f"{PAY}/rulesets/41").body["bypass_actors"] == []
    assert ask(github, PAY).body["allow_squash_merge"] is True
    for token in (READER, AUDITOR):
        assert "bypass_actors" not in ask(github, f"{PAY}/rulesets/41", token).body
        assert "allow_squash_merge" not in ask(github, PAY, token).body


def test_a_ruleset_of_the_organisation_shows_its_bypass_list_to_its_owners_only(github, pay):
    """Administrators of the repository cannot read it."""
    github.world.organizations["my-org"].rulesets.append(replace(pay.rulesets[0], id=50))
    pay.collaborators["rita"] = "admin"
    github.world.tokens[AUDITOR].permissions["administration"] = "write"
    for token in (READER, AUDITOR):
        assert ["bypass_actors" in ask(github, f"{PAY}/rulesets/{number}", token).body for number in (41, 50)] == [
            True,
            False,
        ]
    assert "bypass_actors" in ask(github, f"{PAY}/rulesets/50").body


def test_a_missing_permission_is_named_as_github_does(github):
    """An App receives 403 with the permission in a header, a reader 404, and an unknown token 401."""
    github.world.tokens[AUDITOR].permissions = {"metadata": "read"}
    got = ask(github, f"{PAY}/branches/main/protection", AUDITOR)
    assert (got.status, got.body["message"]) == (403, "Resource not accessible by integration")
    assert got.headers["X-Accepted-GitHub-Permissions"] == "administration=read"
    assert ask(github, f"{PAY}/branches/main/protection", READER).status == 404
    assert ask(github, PAY, "wrong").body["message"] == "Bad credentials"


@pytest.mark.parametrize("permission", sorted(set(compliant.READS) - {"metadata", "organization_plan"}))
def test_each_permission_opens_something(github, permission):
    """Without any single permission, the App cannot read at least one URL. That for the plan hides only a field."""
    paths = [
        f"{PAY}/{rest}"
        for rest in (
            "branches",
            "branches/main/protection",
            "environments",
            "deployments",
            "commits/main/pulls",
            "commits/main/check-runs",
            "commits/main/status",
        )
    ]
    paths += ["/orgs/my-org/teams", "/orgs/my-org/rulesets"]
    assert {ask(github, path, AUDITOR).status for path in paths} == {200}
    del github.world.tokens[AUDITOR].permissions[permission]
    assert 403 in {ask(github, path, AUDITOR).status for path in paths}


def test_what_is_invisible_does_not_exist(github):
    """A private repository is 404 without a token, and for a token without access to it."""
    github.world.tokens[AUDITOR].repositories = {"my-org/shop"}
    assert [ask(github, PAY, token).status for token in (None, AUDITOR, READER)] == [404, 404, 200]
    assert [one["name"] for one in ask(github, "/orgs/my-org/repos", AUDITOR).body] == ["shop"]


def test_404_has_three_texts(github, pay):
    """The messages for an unprotected branch, a missing branch and a missing permission differ."""
    pay.protections.clear()
    asked = (("main", ADMINISTRATOR), ("no", ADMINISTRATOR), ("main", READER))
    assert [ask(github, f"{PAY}/branches/{name}/protection", token).body["message"] for name, token in asked] == [
        "Branch not protected",
        "Branch not found",
        "Not Found",
    ]


def test_a_free_plan_protects_no_private_repository(github):
    """The response is 403 with a request to upgrade, for rules and rulesets."""
    github.world.organizations["my-org"].plan = "free"
    for path in ("branches/main/protection", "rulesets", "rules/branches/main"):
        assert "Upgrade to GitHub Pro" in ask(github, f"{PAY}/{path}").body["message"]


def test_pages_are_linked(github):
    """Lists have 30 entries per page by default, at most 100, and `next` links. The activity log uses cursors."""
    compliant.copies(github.world, "my-org/pay", 119)
    assert [len(page) for page in follow(github, "/orgs/my-org/repos?per_page=500&type=all")] == [100, 21]
    assert len(ask(github, "/orgs/my-org/repos").body) == 30
    seen = [one["id"] for page in follow(github, f"{PAY}/activity?per_page=7&ref=main") for one in page]
    assert len(seen) == len(set(seen)) == 13
    assert "page=" not in ask(github, f"{PAY}/activity?per_page=7").headers["Link"].replace("per_page=", "")


def test_a_renamed_repository_redirects(github):
    """The response is 301 to a URL with the ID. Only the body contains the new name."""
    github.world.renamed["my-org/old"] = "my-org/pay"
    got = ask(github, "/repos/my-org/old/activity?per_page=2")
    assert (got.status, got.headers["Location"]) == (301, f"{github.url}/repositories/9000/activity?per_page=2")
    assert "/repositories/9000/activity?" in ask(github, "", url=got.headers["Location"]).headers["Link"]
    assert ask(github, "/repositories/9000").body["full_name"] == "my-org/pay"


def test_the_archive_lies_on_another_host_which_refuses_the_token(github, pay):
    """The response is 302 to another host, which returns 400 if the request has an Authorization header."""
    place = ask(github, f"{PAY}/tarball/main").headers["Location"]
    assert urlsplit(place).netloc != urlsplit(github.url).netloc
    assert [
        ask(github, "", token, url=address).status
        for token, address in ((ADMINISTRATOR, place), (None, place.partition("?")[0]))
    ] == [400, 404]
    with tarfile.open(fileobj=io.BytesIO(ask(github, "", None, url=place).data)) as tar:
        assert f"my-org-pay-{pay.branches['main'][:7]}/.github/CODEOWNERS" in tar.getnames()
    assert [one.secret for one in github.log] == [True, True, False, False]
    github.order("*/legacy.tar.gz/*", body=b"no archive", times=1)
    assert ask(github, "", None, url=place).data == b"no archive"


def test_branches_are_named_in_percent_encoding(github, pay):
    """Names can contain a slash and a percent sign."""
    pay.branches["feat/50%"] = pay.branches["main"]
    assert ask(github, f"{PAY}/branches/{quote('feat/50%', safe='')}").body["name"] == "feat/50%"


def test_an_enterprise_server_answers_below_its_prefix():
    """The API is below /api/v3, and a header contains the version."""
    with GitHub(compliant.world(), ghes="3.19.1") as github:
        got = ask(github, PAY)
        assert github.url.endswith("/api/v3")
        assert (got.status, got.headers["X-GitHub-Enterprise-Version"]) == (200, "3.19.1")
        assert ask(github, PAY, url=github.host).status == 404


def test_the_version_of_2026_drops_fields(github):
    """From version 2026-03-10 on, `merge_commit_sha` is missing."""
    asked = [
        ask(github, f"{PAY}/pulls/1", X_GitHub_Api_Version=version).body for version in ("2022-11-28", "2026-03-10")
    ]
    assert ["merge_commit_sha" in body for body in asked] == [True, False]


def test_an_account_that_is_gone_is_null(github, pay):
    """This applies to reviewers, authors of commits and actors. Only the author of a pull request is called ghost."""
    del github.world.users["dina"]
    assert ask(github, f"{PAY}/pulls/1/reviews").body[0]["user"] is None
    assert ask(github, f"{PAY}/pulls/11/commits").body[0]["author"] is None
    assert None in [one["actor"] for one in ask(github, f"{PAY}/activity?ref=main").body]
    assert ask(github, f"{PAY}/pulls/11").body["user"]["login"] == "ghost"


def test_an_app_signs_in_for_less_than_it_may(github):
    """The token of the installation has the requested permissions and repositories, but never more than were
    granted."""
    signed = ".".join(
        base64.urlsafe_b64encode(json.dumps(part).encode()).decode().strip("=")
        for part in ({"alg": "RS256"}, {"iss": 7003}, "signature")
    )
    number = ask(github, f"{PAY}/installation", signed).body["id"]
    path = f"/app/installations/{number}/access_tokens"
    got = ask(github, path, signed, body={"permissions": {"contents": "read"}, "repositories": ["shop"]})
    assert (
        got.status,
        [one["name"] for one in ask(github, "/installation/repositories", got.body["token"]).body["repositories"]],
    ) == (201, ["shop"])
    assert ask(github, "/repos/my-org/shop/keys", got.body["token"]).status == 403
    assert ask(github, path, signed, body={"permissions": {"contents": "write"}}).status == 422


def test_a_number_on_a_bypass_list_has_a_name(github, pay):
    """The name of an App follows from its installation or page, and those of teams and owners from the organization."""
    number = pay.rulesets[1].bypass_actors[0]["actor_id"]
    assert [
        one["app_slug"]
        for one in ask(github, "/orgs/my-org/installations", AUDITOR).body["installations"]
        if one["app_id"] == number
    ] == ["release-bot"]
    assert ask(github, "/apps/release-bot", READER).body["id"] == number
    assert [one["login"] for one in ask(github, "/orgs/my-org/members?role=admin", AUDITOR).body] == ["ada"]
    assert ask(github, f"/user/{github.world.users['sam'].id}", AUDITOR).body["login"] == "sam"
    assert 304 in [one["id"] for one in ask(github, "/orgs/my-org/teams", AUDITOR).body]


def test_long_pull_requests_are_cut(github, pay):
    """At most 250 commits are returned."""
    pull = history.propose(pay, "bo", "feat: much", {"a": b"0"}, "2026-11-20T10:00:00Z")
    for number in range(300):
        history.amend(pay, pull, "bo", {"a": b"%d" % number}, "2026-11-20T10:00:00Z")
    assert sum(len(page) for page in follow(github, f"{PAY}/pulls/13/commits?per_page=100")) == 250


def test_an_address_that_is_not_served_is_a_defect():
    """The fake server reports an error instead of 404, which would mean that the data does not exist."""
    with pytest.raises(NotImplementedError, match="GET /repos/my-org/pay/hooks"), GitHub(compliant.world()) as github:
        ask(github, f"{PAY}/hooks")


def test_an_empty_repository_has_no_commits(github):
    """Commits and trees are 409, and there are no branches and no CODEOWNERS."""
    history.repository(github.world, "my-org/empty")
    asked = [ask(github, f"/repos/my-org/empty/{path}") for path in ("commits", "git/trees/main", "branches")]
    assert [got.status for got in asked] == [409, 409, 200]
    assert asked[2].body == []


def test_rules_of_a_branch_leave_out_what_is_not_enforced(github, pay):
    """Only active rulesets with matching conditions are listed, with their source."""
    kinds = [one["type"] for one in ask(github, f"{PAY}/rules/branches/main").body]
    assert kinds == [
        "deletion",
        "non_fast_forward",
        "required_linear_history",
        "pull_request",
        "required_status_checks",
    ]
    assert ask(github, f"{PAY}/rules/branches/other").body == []
    pay.rulesets[0].enforcement = "evaluate"
    assert ask(github, f"{PAY}/rules/branches/main").body == []


def test_errors_in_codeowners_are_githubs_own(github, pay):
    """Errors are an invalid pattern, an owner without write access, and a secret team. Without the file, the response
    is 404."""
    github.world.organizations["my-org"].teams["dba"].secret = True
    tip = pay.commits[pay.branches["main"]]
    tip.files = {**tip.files, ".github/CODEOWNERS": b"* @rita\n!x @bo\n/db/ @my-org/dba  # not @nobody\n"}
    errors = ask(github, f"{PAY}/codeowners/errors").body["errors"]
    assert [(one["line"], one["column"], one["kind"]) for one in errors] == [
        (1, 3, "Unknown owner"),
        (2, 1, "Invalid pattern"),
        (3, 6, "Unknown owner"),
    ]
    tip.files = {}
    assert ask(github, f"{PAY}/codeowners/errors").status == 404


BROKEN = {"attack-neither-on-nor-off", "attack-no-list"}
"""Responses in fixtures that simulate a broken server."""


@pytest.mark.parametrize(
    "folder",
    [
        *(path.parent for path in sorted(auditing.FIXTURES.rglob(answering.NAME))),
        *(trap for trap in auditing.changing(answering.NAME) if trap.name not in BROKEN),
    ],
    ids=lambda folder: folder.name,
)
def test_recorded_answers_are_such_as_github_gives(folder):
    """Responses in fixtures can omit keys, but must not contain values that GitHub's description does not allow."""
    path = folder / answering.NAME
    answers = msgspec.yaml.decode(path.read_text() if path.exists() else auditing.changed_file(folder, answering.NAME))
    for request, answer in answers.items():
        found = rest.find(*request.partition("?")[0].split(" ", 1))
        if found and not (isinstance(answer, dict) and set(answer) == {"status", "body"}):
            shapes.check(found[0], answer, partial=True)


def test_uses_of_the_rules_are_kept_a_month(github):
    """Rule suites are returned for a day by default, and for a month at most. The activity log contains older
    entries."""
    shop = "/repos/my-org/shop"
    assert ask(github, f"{shop}/rulesets/rule-suites").body == []
    bypassed = ask(
        github, f"{shop}/rulesets/rule-suites?ref=refs/heads/main&time_period=month&rule_suite_result=bypass"
    ).body
    assert [one["actor_name"] for one in bypassed] == ["ada", "ada"]
    assert [
        one["activity_type"] for one in ask(github, f"{shop}/activity?ref=refs/heads/main&time_period=quarter").body
    ][:2] == ["push", "pr_merge"]


def test_bodies_are_held_against_githubs_description(pay):
    """A body that GitHub would not return is an error of the fake server. Unknown new types are allowed."""
    world = compliant.world()
    world.repositories["my-org/pay"].rulesets[0].rules.append({"type": "new_rule"})
    with GitHub(world) as github:
        assert ask(github, f"{PAY}/rulesets/41").body["rules"][-1] == {"type": "new_rule"}
    world.repositories["my-org/pay"].rulesets[0].enforcement = "enabled"
    with pytest.raises(AssertionError, match="enforcement"), GitHub(world) as github:
        assert ask(github, f"{PAY}/rulesets/41").status == 500
