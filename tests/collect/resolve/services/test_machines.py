"""Machine accounts act for the people who can read their keys, or cause a workflow to use them."""

import pytest

from auditor.errors import ConfigurationError
from tests import auditing
from tests.collect.resolve.services.organization import (
    FORBIDDEN,
    ON_MAIN,
    PAGE,
    PAY,
    REVIEWED,
    WITH_ROLE,
    WRITERS,
    classic,
    collect,
    environment,
    github,
    interval,
    trust,
    workflow,
)

DEPLOY = workflow(WITH_ROLE, environment="production") | trust("environment:production")
WRITES = {"contents": "write", "pull_requests": "write"}
CHECKOUT = "actions/checkout@v5"
TOKEN, APP_TOKEN = "${{ secrets.KEY }}", "${{ steps.app.outputs.token }}"
HEAD = {"uses": CHECKOUT, "with": {"ref": "${{ github.head_ref }}"}}
LABEL = {"uses": "actions/labeler@v6", "with": {"repo-token": APP_TOKEN}}
SSH_AGENT = {"uses": "webfactory/ssh-agent@v0.9.1", "with": {"ssh-private-key": TOKEN}}
CALL = {
    "uses": "my-org/shared/.github/workflows/labels.yml@v1",
    "with": {"app-id": "7002"},
    "secrets": {"private-key": TOKEN},
}
AGENT = {"uses": "anthropics/claude-code-action@v1"}
BY_DEPENDABOT = {"if": "github.event.pull_request.user.login == 'dependabot[bot]'"}
APPROVE, AUTO_MERGE = {"run": "gh pr review --approve 1"}, {"run": "gh pr merge --auto --squash 1"}
ROBOT = {"machine_accounts": ["robot"], "credentials": {"KEY": "robot"}}
WITH_ROBOT = {"write": [*WRITERS, "robot"]}


def app(identifier=7002, key="app-id", uses="actions/create-github-app-token@v2", **inputs):
    return {"id": "app", "uses": uses, "with": {key: identifier, "private-key": TOKEN, **inputs}}


def push(**inputs):
    return [{"uses": CHECKOUT, "with": inputs}, {"run": "git commit -am version && git push"}]


def bot(*steps, on=ON_MAIN, repository="pay", permissions=None, **job):
    job = {"runs-on": "ubuntu-24.04", "permissions": permissions or {"contents": "write"}, "steps": steps, **job}
    return {f"{repository}/.github/workflows/bot.yml": {"on": on, "jobs": {"bot": job}}}


def settings(rules=REVIEWED, apps=None, stored="repository", release=None, selection="all", name="pay", **options):
    """Return GitHub's responses. `apps`: slug -> permissions, with IDs from 7002. `stored`: where the secret `KEY` is."""
    environments = {"production": options.pop("production", environment()), "release": release or environment()}
    answers = github(rules, options.pop("teams", None), environments, name=name, **options)
    installed = [
        {"app_id": number, "client_id": f"Iv1.{number}", "app_slug": slug, "permissions": permissions}
        | {"repository_selection": selection}
        for number, (slug, permissions) in enumerate(
            ({"release": WRITES} if apps is None else apps or {}).items(), 7002
        )
    ]
    listed = {"total_count": len(installed), "installations": installed}
    answers[f"GET /orgs/my-org/installations?{PAGE}"] = FORBIDDEN if apps is False else listed
    places = {"repository": "actions/secrets", "organization": "actions/organization-secrets"}
    for place, path in (places | {each: f"environments/{each}/secrets" for each in environments}).items():
        secrets = [{"name": "KEY"}] if place == stored else []
        listed = {"total_count": len(secrets), "secrets": secrets}
        answers[f"GET /repos/my-org/{name}/{path}?{PAGE}"] = FORBIDDEN if stored == "unread" else listed
    return answers


ONE, TWO, OPEN = (1, 1), (2, 2), (1, 2)
IN_RELEASE = bot(app(), *push(token=APP_TOKEN), environment="release")
TWO_APPS = {"release": WRITES, "labels": {"issues": "write"}}
STRICTER = REVIEWED | {"approvals": 2}
PROTECTION = f"GET /repos/{PAY}/branches/main/protection"
MAY_BYPASS = classic(allowed={"apps": [{"id": 7002, "slug": "release"}]})[PROTECTION]
MAY_BYPASS["required_pull_request_reviews"]["required_approving_review_count"] = 2
CASES = {
    "an App that approves": (ONE, bot(app()), settings()),
    "an App by its client ID": (ONE, bot(app("Iv1.7002", "client-id")), settings(apps=TWO_APPS)),
    "an App in a similar action": (ONE, bot(app(key="app_id", uses="tibdex/github-app-token@v2")), settings()),
    "the only App, in a variable": (ONE, bot(app("${{ vars.APP }}")), settings()),
    "one of two Apps, in a variable": (OPEN, bot(app("${{ vars.APP }}")), settings(apps=TWO_APPS)),
    "a declared App": (TWO, bot(app("${{ vars.APP }}")), settings(apps=TWO_APPS), {"credentials": {"KEY": "labels[bot]"}}),
    "a labeler beside Renovate": (
        TWO, bot(app("${{ vars.APP }}"), LABEL), settings(apps={"renovate": WRITES, "labels": {"issues": "write"}})
    ),
    "an App that makes the last push": (ONE, bot(app()), settings(apps={"release": {"contents": "write"}})),
    "an App that may approve": (OPEN, bot(app()), settings(apps={"release": {"pull_requests": "write"}})),
    "an App that only reads": (TWO, bot(app()), settings(apps={"release": {"contents": "read"}})),
    "an App that is not installed": (TWO, bot(app()), settings(apps={})),
    "an App for selected repositories": (ONE, bot(app()), settings(selection="selected")),
    "unread Apps, and a push": (OPEN, bot(app(), *push(token=APP_TOKEN)), settings(apps=False)),
    "unread Apps, and a labeler": (TWO, bot(app(), LABEL), settings(apps=False)),
    "unread Apps, and a bypass": (ONE, bot(app()), settings(REVIEWED | {"bypass": "app"}, apps=False)),
    "an App and two approvals": (TWO, bot(app()), settings(STRICTER)),
    "an App that bypasses two approvals": (ONE, bot(app()), settings(STRICTER | {"bypass": "app"})),
    "an App that bypasses the stricter ruleset": (ONE, bot(app()), settings([REVIEWED, STRICTER | {"bypass": "app"}])),
    "this bypass without a key": ((1, 3), {}, settings([REVIEWED, STRICTER | {"bypass": "app"}])),
    "an App that may bypass classic protection": (
        OPEN,
        bot(app()),
        settings(None, apps={"release": {"contents": "write"}}) | {PROTECTION: MAY_BYPASS},
        {"bypass_actors": ["release"]},
    ),
    "a key in an environment for main": (TWO, IN_RELEASE, settings(stored="release")),
    "a key in the organization": (ONE, IN_RELEASE, settings(stored="organization")),
    "a key in an unread place": (OPEN, IN_RELEASE, settings(stored="unread")),
    "a key in an environment for any branch": (ONE, IN_RELEASE, settings(stored="release", release=environment(refs=None))),
    "a key behind self-review": (
        ONE, IN_RELEASE, settings(stored="release", release=environment(["sre"], None), teams={"sre": ["ana", "ben"]})
    ),
    "a key behind a second person": (
        TWO,
        IN_RELEASE,
        settings(stored="release", release=environment(["sre"], None, self_review=False), teams={"sre": ["ana", "ben"]}),
    ),
    "a key in another repository": (ONE, bot(app(), repository="docs"), settings(name="docs") | settings(stored="")),
    "an App for selected repositories, with a key in another one": (
        OPEN,
        bot(app(), repository="docs"),
        settings(name="docs") | settings(stored="", selection="selected"),
    ),
    "a token that pushes": (OPEN, bot(*push(token=TOKEN)), settings()),
    "a token in the URL": (OPEN, bot({"run": f"git push https://x:{TOKEN}@github.com/my-org/pay HEAD:main"}), settings()),
    "a token in a header": (
        OPEN,
        bot(
            {"run": 'curl -X PUT -H "Authorization: Bearer $T" https://api.github.com/repos/my-org/pay/pulls/1/merge'},
            env={"T": TOKEN},
        ),
        settings(),
    ),
    "a token for a release tool": (OPEN, bot({"run": "npx semantic-release", "env": {"GITHUB_TOKEN": TOKEN}}), settings()),
    "a token that reads another repository": (
        TWO, bot({"uses": CHECKOUT, "with": {"repository": "my-org/lib", "token": TOKEN, "path": "lib"}}), settings()
    ),
    "a token that merges in another repository": (TWO, bot({"run": "gh pr merge 1 -R my-org/tap"}, env={"GH_TOKEN": TOKEN}), settings()),
    "a token that comments": (TWO, bot({"run": "gh pr comment 1 -b done", "env": {"GH_TOKEN": TOKEN}}), settings()),
    "a declared machine user": (ONE, bot({"run": "./notify", "env": {"T": TOKEN}}), settings(teams=WITH_ROBOT), ROBOT),
    "a declared user without write access": (TWO, bot(*push(token=TOKEN)), settings(), ROBOT),
    "a secret that only Dependabot has": (
        TWO, bot(APPROVE, on="pull_request", env={"GH_TOKEN": TOKEN}), settings(stored="", teams=WITH_ROBOT), ROBOT
    ),
    "a workflow that approves with a protected token": (
        OPEN,
        bot(APPROVE, on="pull_request_target", env={"GH_TOKEN": TOKEN}, environment="release"),
        settings(stored="release", teams=WITH_ROBOT),
        ROBOT,
    ),
    "a deploy key that bypasses": (
        ONE,
        bot(*push(**{"ssh-key": TOKEN})),
        settings(STRICTER | {"bypass": "keys"}, keys=[{"title": "ci", "added_by": "sync[bot]"}]),
    ),
    "a deploy key that reads another repository": (
        TWO, bot({"uses": CHECKOUT, "with": {"repository": "my-org/lib", "ssh-key": TOKEN}}), settings()
    ),
    "a key for a server": (
        TWO, bot(SSH_AGENT, *push()), settings()
    ),
    "a formatter": (ONE, bot(HEAD, {"run": "git commit -am format && git push"}, on="pull_request"), settings()),
    "a formatter for all branches": (ONE, bot({"uses": "EndBug/add-and-commit@v9"}, on="push"), settings()),
    "a formatter on a comment": (ONE, bot({"run": "gh pr checkout 1 && git push"}, on="issue_comment"), settings()),
    "a formatter and two approvals": (TWO, bot(HEAD, {"run": "git push"}, on="pull_request"), settings(STRICTER)),
    "a push of previews": (TWO, bot(HEAD, {"run": "git push origin HEAD:previews"}, on="pull_request"), settings()),
    "a push of tags": (TWO, bot({"run": "git tag v1 && git push --tags"}, on="push"), settings()),
    "a push that a condition limits to main": (
        TWO, bot({"run": "git push", "if": "github.ref == 'refs/heads/main'"}, on=["push", "pull_request"]), settings()
    ),
    "a script that reads": (
        TWO,
        bot({"uses": "actions/github-script@v7", "with": {"script": "github.request('GET /repos/a/b/contents/c')", "github-token": TOKEN}}),
        settings(),
    ),
    "a deploy key in an agent": (
        ONE,
        bot(SSH_AGENT, {"uses": CHECKOUT}, {"run": "git push git@github.com:my-org/pay.git HEAD:main"}),
        settings(REVIEWED | {"bypass": "keys"}, keys=[{"title": "ci", "added_by": "sync[bot]"}]),
    ),
    "the key of an App for a workflow that was not read": (
        ONE,
        {"pay/.github/workflows/labels.yml": {"on": ON_MAIN, "jobs": {"labels": CALL}}},
        settings(),
    ),
    "a push from main": (TWO, bot(*push()), settings()),
    "a coding agent": (
        ONE, bot(AGENT, on="issue_comment", permissions={"id-token": "write"}), settings(apps={"claude": WRITES})
    ),
    "a coding agent that only reads": (
        TWO,
        bot(AGENT | {"with": {"github_token": "${{ github.token }}"}}, on="pull_request", permissions={"contents": "read"}),
        settings(apps={}),
    ),
}  # fmt: skip


@pytest.mark.parametrize("name", CASES)
def test_the_number_counts_the_holders_of_machine_accounts(tmp_path, name):
    expected, files, answers, *scope = CASES[name]
    evidence = collect(tmp_path, DEPLOY | files, answers, **dict(*scope))
    service = evidence.service[PAY]
    assert interval(evidence) == expected
    if expected == ONE:
        assert service.paths[0].actor == "machine"
        assert service.fixes[-1].most > 1


@pytest.mark.parametrize(("started", "expected"), [("deploy.yml", ONE), ("other.yml", TWO)])
def test_a_workflow_that_starts_the_deployment_defeats_the_exclusion_of_the_starter(tmp_path, started, expected):
    files = DEPLOY | workflow(WITH_ROLE, "workflow_dispatch", environment="production")
    files |= bot({"run": f"gh workflow run {started}"}, on="workflow_dispatch", permissions={"actions": "write"})
    answers = settings(production=environment(["sre"], None, self_review=False), teams={"sre": ["ana", "ben"]})
    assert interval(collect(tmp_path, files, answers)) == expected


def test_a_path_names_the_secret_and_the_account(tmp_path):
    service = collect(tmp_path, DEPLOY | bot(app()), settings(REVIEWED | {"bypass": "app"})).service[PAY]
    assert service.paths[0].steps[0].text == (
        "`ana` (a person with write access) can read the secret `KEY` of my-org/pay and act as the App `release`."
    )
    assert [fix.text for fix in service.fixes] == [
        "Move the secret `KEY` of my-org/pay to an environment that only production branches can use. Set `environment` in the jobs that need it."
    ]


APPROVING = REVIEWED | {"workflows_approve": True}
UPDATES = bot(APPROVE, AUTO_MERGE, on="pull_request", **BY_DEPENDABOT)
WITH_TOKEN = bot(APPROVE, AUTO_MERGE, on="pull_request_target", env={"GH_TOKEN": TOKEN}, **BY_DEPENDABOT)
AUTOMERGE = {"pay/renovate.json": {"packageRules": [{"matchUpdateTypes": ["patch"], "automerge": True}]}}
UPDATE_CASES = {
    "approved and merged": ([True], UPDATES, settings(APPROVING)),
    "by an action": ([True], bot({"uses": "fastify/github-action-merge-dependabot@v3"}, on="pull_request"), settings(APPROVING)),
    "workflows cannot approve": ([], UPDATES, settings()),
    "two approvals": ([], UPDATES, settings(APPROVING | {"approvals": 2})),
    "only merged": ([], bot(AUTO_MERGE, on="pull_request", **BY_DEPENDABOT), settings(APPROVING)),
    "only approved": ([], bot(APPROVE, on="pull_request", **BY_DEPENDABOT), settings(APPROVING)),
    "merged without required approvals": ([True], bot(AUTO_MERGE, on="pull_request", **BY_DEPENDABOT), settings(None)),
    "an approval gate": ([], UPDATES, settings(APPROVING, production=environment(["sre"]), teams={"sre": ["ana"]})),
    "a manual deployment": (
        [], UPDATES | workflow(WITH_ROLE, "workflow_dispatch", environment="production"), settings(APPROVING)
    ),
    "code owners": ([], UPDATES | {"pay/.github/CODEOWNERS": "* @ana @ben"}, settings(APPROVING | {"code_owners": True})),
    "a machine user": ([True], WITH_TOKEN, settings(teams=WITH_ROBOT), ROBOT),
    "an unknown account": ([None], WITH_TOKEN, settings()),
    "Renovate is approved": (
        [None], bot(APPROVE, on="pull_request", **{"if": "github.actor == 'renovate[bot]'"}), settings(APPROVING)
    ),
    "Renovate merges without approvals": ([True], AUTOMERGE, settings(None)),
    "Renovate waits for a person": ([], AUTOMERGE, settings()),
    "an App approves for Renovate": ([True], AUTOMERGE, settings(apps={"renovate-approve": WRITES})),
    "Renovate does not merge": (None, {"pay/renovate.json": {"extends": [":automergeDisabled"]}}, settings(None)),
    "Renovate reads JSONC": ([True], {"pay/renovate.jsonc": '{"a": "https://b", "automerge": true}'}, settings(None)),
    "Renovate reads package.json": ([True], {"pay/package.json": {"renovate": {"automerge": True}}}, settings(None)),
    "another tool in package.json": (None, {"pay/package.json": {"renovate": {}, "a": {"automerge": True}}}, settings(None)),
    "Renovate ignores comments": (
        None, {"pay/renovate.json5": "{automerge: false, // was automerge: true\n/*\nautomerge: true */}"}, settings(None)
    ),
    "all but Dependabot": (
        None, bot(APPROVE, AUTO_MERGE, on="pull_request", **{"if": "github.actor != 'dependabot[bot]'"}), settings(APPROVING)
    ),
}  # fmt: skip


@pytest.mark.parametrize("name", UPDATE_CASES)
def test_bot_updates_are_unattended_if_no_step_needs_a_person(tmp_path, name):
    expected, files, answers, *scope = UPDATE_CASES[name]
    fact = collect(tmp_path, DEPLOY | files, answers, **dict(*scope)).bot_updates.get(PAY)
    assert (fact and [update.proven for update in fact.unattended]) == expected


@pytest.mark.parametrize(
    ("name", "basis"), [("an App approves for Renovate", "proven"), ("Renovate is approved", "possible")]
)
def test_the_service_names_the_bots_that_need_no_person(tmp_path, name, basis):
    _, files, answers = UPDATE_CASES[name]
    assert collect(tmp_path, DEPLOY | files, answers).service[PAY].update_bots == {"renovate[bot]": basis}


def test_standard_changes_pass_and_are_still_shown(tmp_path):
    collect(tmp_path, DEPLOY | UPDATES, settings(APPROVING))
    with (tmp_path / "auditor.yaml").open("a") as file:
        file.write('changes: {standard: ["dependabot[bot]"]}\n')
    (result,) = (each for each in auditing.audit(tmp_path).results if each.control == "duties.no_unattended_changes")
    assert result.status == "pass"
    assert result.about.startswith(
        "Standard changes: Pull requests of `dependabot[bot]` are approved by job `bot.yml/bot`"
    )


def test_a_declared_credential_needs_one_account(tmp_path):
    with pytest.raises(ConfigurationError, match=r"scope\.credentials: `KEY: a robot`"):
        collect(tmp_path, DEPLOY, settings(), credentials={"KEY": "a robot"})
