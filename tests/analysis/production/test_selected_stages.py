"""A job counts as production if its branch, tag, input or role can select production, and only then."""

import pytest

from tests import auditing
from tests.analysis.production.commits import audit, commit
from tests.helpers.production_jobs import list_doubtful
from tests.helpers.workflows import MAIN, job, statuses, step, write

BRANCHES = {"push": {"branches": ["main", "dev"]}}
TAGS = {"push": {"tags": ["v*"]}}
BY_BRANCH = "${{ github.ref_name == 'main' && 'STAGE' || 'staging' }}"
WRITE = 'if [ "$GITHUB_REF_NAME" = main ]; then echo TO=STAGE >> $FILE; else echo TO=staging >> $FILE; fi'
SELECTIONS = {
    "expression": (BRANCHES, "true", BY_BRANCH),
    "mapping": (BRANCHES, "true", """${{ fromJSON('{"main":"STAGE","dev":"staging"}')[github.ref_name] }}"""),
    "variable": (BRANCHES, WRITE.replace("FILE", "GITHUB_ENV"), "${{ env.TO }}"),
    "shell variable": (BRANCHES, WRITE.replace("FILE", "GITHUB_ENV"), "$TO"),
    "output": (BRANCHES, WRITE.replace("FILE", "GITHUB_OUTPUT"), "${{ steps.pick.outputs.TO }}"),
    "tag": (TAGS, "true", "${{ contains(github.ref, '-rc') && 'staging' || 'STAGE' }}"),
    "condition": (BRANCHES, "true", "${{ github.ref_name == 'dev' && 'staging' || 'STAGE' }}"),
    "input": (
        {"workflow_dispatch": {"inputs": {"go": {"type": "boolean"}}}},
        "true",
        "${{ inputs.go && 'STAGE' || 'staging' }}",
    ),
}
EDIT = "yq -i '.image.tag = \"${{ github.sha }}\"'"
COMMITS = {
    "path": f"{EDIT} apps/VALUE/values.yaml\ngit push",
    "folder": "cd overlays/VALUE\nkustomize edit set image shop=ghcr.io/acme/shop:$GITHUB_SHA\ngit push",
    "branch": f"git checkout VALUE\n{EDIT} values.yaml\ngit push origin VALUE",
}
FLY = step("flyctl deploy --app shop-prod", "FLY_API_TOKEN")


def action(name: str, inputs: dict, **keys) -> dict:
    return {"uses": f"{name}@v4", "with": inputs, **keys}


def checkout(ref: str = "dev") -> dict:
    return action("actions/checkout", {"repository": "acme/gitops", "ref": ref, "token": "${{ secrets.GH_TOKEN }}"})


@pytest.mark.parametrize("way", COMMITS)
@pytest.mark.parametrize("selection", SELECTIONS)
def test_a_commit_has_each_stage_that_a_run_can_select(tmp_path, selection, way):
    on, before, value = SELECTIONS[selection]
    for stage, expected in {"prod": "scope", "qa": "no"}.items():
        first, second = (text.replace("STAGE", stage) for text in (before, COMMITS[way].replace("VALUE", value)))
        write(tmp_path, {"deploy": job(step(first, "", id="pick"), checkout(), step(second, ""))}, on)
        assert statuses(tmp_path) == {"deploy": expected}


@pytest.mark.parametrize(
    ("ref", "folder", "keys", "expected"),
    [
        ("dev", "$(./find-folder)", {}, "unknown"),
        ("dev", "$(./find-folder)", {"if": "github.ref_name == 'dev'"}, "no"),
        ("dev", "shop", {}, "no"),
        ("staging", "$(./find-folder)", {}, "no"),
        ("dev", BY_BRANCH, {"if": "github.ref == 'refs/heads/dev'"}, "no"),
        ("dev", BY_BRANCH, {"if": "github.ref == 'refs/heads/main'"}, "scope"),
    ],
)
def test_a_branch_for_development_can_contain_all_stages(tmp_path, ref, folder, keys, expected):
    script = COMMITS["path"].replace("VALUE", folder.replace("STAGE", "prod"))
    write(tmp_path, {"deploy": job(checkout(ref), step(script, ""), **keys)}, BRANCHES)
    assert statuses(tmp_path) == {"deploy": expected}


@pytest.mark.parametrize(("key", "count"), [("jobs", 2), ("excluded_jobs", 1)])
def test_a_commit_with_an_unknown_target_is_a_question_that_a_declaration_answers(tmp_path, key, count):
    write(tmp_path, {"web": job(FLY), "deploy": job(*commit("gitops", f"{EDIT} shop/values.yaml"))})
    assert len(list_doubtful(auditing.audit(tmp_path))) == 1
    (tmp_path / "auditor.yaml").write_text(f"scope: {{production: {{{key}: [main.yml/deploy]}}}}")
    gates = [each.status for each in auditing.audit(tmp_path).results if each.control == "duties.production_gated"]
    assert gates == ["fail"] * count


@pytest.mark.parametrize(
    ("first", "second", "keys", "expected"),
    [
        ("ProdRole", "CiRole", {}, "no"),
        ("CiRole", "ProdRole", {}, "named"),
        ("ProdRole", "CiDeployer", {}, "named"),
        ("ProdRole", "CiRole", {"if": "vars.COPY"}, "named"),
    ],
)
def test_a_role_that_replaces_its_production_twin_counts_more_than_a_title(tmp_path, first, second, keys, expected):
    logins = [
        action("aws-actions/configure-aws-credentials", {"role-to-assume": f"arn:aws:iam::123456789012:role/{name}"})
        for name in (first, second)
    ]
    deploy = step("cdk deploy", "", name="Deploy the production stacks")
    write(tmp_path, {"go": job(logins[0], logins[1] | keys, deploy, permissions={"id-token": "write"})})
    assert statuses(tmp_path) == {"go": expected}


def test_a_commit_after_a_deployment_can_also_deploy(tmp_path):
    write(tmp_path, {"deploy": job(FLY, *commit("fleet", "true"))})
    assert any(gap.kind.startswith("job.touches") for gap in auditing.collect(tmp_path).gaps)


def test_a_job_named_ci_can_deploy_to_production(tmp_path):
    write(tmp_path, {"deploy-prod": job(FLY), "deploy-ci": job(FLY)}, file="production")
    assert statuses(tmp_path)["deploy-ci"] != "no"


def test_an_unstable_deployment_is_production_only_without_another_one(tmp_path):
    write(tmp_path, {"go": job(step("flyctl deploy"))}, "workflow_dispatch", "deploy-unstable")
    assert statuses(tmp_path)["go"] == "assumed"
    write(tmp_path, {"web": job(FLY)})
    assert statuses(tmp_path)["go"] == "unknown"


REJECT = {"if": "github.event_name == 'pull_request'", "run": "echo No\nexit 1"}


@pytest.mark.parametrize(
    ("guard", "keys", "expected"),
    [
        (job(REJECT), {}, False),
        (job({"run": 'if [ "$GITHUB_EVENT_NAME" != push ]; then exit 1; fi'}), {}, False),
        (job(REJECT), {"if": "always()"}, True),
        (job(REJECT, **{"if": "vars.CHECK"}), {"if": "!failure()"}, True),
        (job(REJECT, **{"continue-on-error": True}), {}, True),
        (job(REJECT | {"continue-on-error": True}), {}, True),
        (job(REJECT | {"if": f"{REJECT['if']} && vars.CHECK"}), {}, True),
        (job(REJECT | {"run": "test -f ok && exit 0\nexit 1"}), {}, True),
        (job(REJECT | {"run": "test -f ok || exit 1"}), {}, True),
    ],
)
def test_a_job_that_always_fails_for_an_event_stops_later_jobs(tmp_path, guard, keys, expected):
    write(tmp_path, {"guard": guard, "deploy": job(FLY, needs="guard", **keys)}, MAIN | {"pull_request": None})
    results = audit(tmp_path)
    assert ("fail" in results["pipelines.pr_never_publishes"]) == expected
    assert results["duties.production_gated"] == {"fail"}


@pytest.mark.parametrize(
    ("name", "secret", "expected"),
    [
        ("scan", "SNYK_TOKEN", "pass"),
        ("discord-status", "WEBHOOK_TOKEN", "pass"),
        ("call", "WEBHOOK_TOKEN", "unknown"),
        ("discord-status", "API_TOKEN", "unknown"),
        ("scan", "TURBO_TOKEN", "unknown"),
        ("scan", "SLACK_GITHUB_TOKEN", "unknown"),
    ],
)
def test_a_token_for_reports_causes_no_doubt_about_outsiders(tmp_path, name, secret, expected):
    write(tmp_path, {"go": job(step(f"someone/{name}@v1", secret), permissions={})}, "pull_request_target")
    assert audit(tmp_path)["pipelines.pr_never_publishes"] == {expected}


@pytest.mark.parametrize(("project", "expected"), [("shop", "unknown"), ("shop-preview", "pass")])
def test_the_key_of_a_preview_may_deploy_the_live_site_of_its_project(tmp_path, project, expected):
    write(tmp_path, {"deploy": job(step("firebase deploy --project shop", "FIREBASE_TOKEN"))})
    inputs = {"firebaseServiceAccount": "${{ secrets.ACCOUNT_KEY }}", "projectId": project}
    write(tmp_path, {"go": job(action("FirebaseExtended/action-hosting-deploy", inputs))}, "pull_request", "pr")
    assert audit(tmp_path)["pipelines.pr_never_publishes"] == {expected}


@pytest.mark.parametrize(("keys", "expected"), [({}, ["unknown"]), ({"environment": "qa"}, [])])
def test_two_environments_may_share_a_secret_of_the_repository(tmp_path, keys, expected):
    other = step("flyctl deploy --app shop-qa", "FLY_API_TOKEN")
    write(tmp_path, {"deploy": job(FLY, environment="production"), "qa": job(other, **keys)})
    write(tmp_path, {"go": job(other, environment="qa")}, "pull_request", "pr")
    results = (each for each in auditing.audit(tmp_path).results if each.control == "credentials.scoped")
    assert [each.status for each in results if "pr.yml" in each.subject] == expected


@pytest.mark.parametrize("command", ["helm upgrade shop c -n shop-VALUE", "flyctl deploy -a shop-VALUE", ""])
@pytest.mark.parametrize("selection", [name for name in SELECTIONS if SELECTIONS[name][1] == "true"])
def test_a_choice_between_other_stages_is_not_production(tmp_path, selection, command):
    on, before, value = SELECTIONS[selection]
    for stage in ("qa", "prod", "eu", "$OTHER"):
        name = value.replace("STAGE", stage)
        site = step("azure/webapps-deploy@v3", **{"with": {"app-name": f"shop-{name}"}})
        deploy = step(command.replace("VALUE", name), "KUBECONFIG") if command else site
        write(tmp_path, {"deploy": job(step(before.replace("STAGE", stage), "", id="pick"), deploy)}, on)
        assert (statuses(tmp_path) == {"deploy": "no"}) == (stage == "qa"), stage


@pytest.mark.parametrize("default", ["true", "cat target.txt >> $GITHUB_OUTPUT", "python pick.py"])
def test_the_outputs_of_a_script_do_not_exclude_production(tmp_path, default):
    cases = " ".join(f"{name}) echo to={name} >> $GITHUB_OUTPUT;;" for name in ("dev", "qa"))
    pick = step(f"case $GITHUB_REF_NAME in {cases} *) {default};; esac", "", id="pick")
    deploy = step('wrangler deploy --env "${{ steps.pick.outputs.to }}"', "CLOUDFLARE_API_TOKEN")
    write(tmp_path, {"deploy": job(pick, deploy)}, {"push": {"branches": ["main", "dev", "qa"]}})
    assert statuses(tmp_path) == {"deploy": "assumed"}


@pytest.mark.parametrize(("branch", "expected"), [("production", "unknown"), ("qa", "no")])
@pytest.mark.parametrize("refs", ["main:BRANCH --force --follow-tags", "main:${{ inputs.to }}"])
def test_a_pushed_branch_counts_beside_tags_and_as_a_default(tmp_path, refs, branch, expected):
    on = {"workflow_dispatch": {"inputs": {"to": {"default": branch}}}}
    write(tmp_path, {"go": job(step(f"git push origin {refs.replace('BRANCH', branch)}", ""))}, on)
    assert statuses(tmp_path) == {"go": expected}


@pytest.mark.parametrize(
    ("title", "expected"), [("Build and deploy", "assumed"), ("Deploy to staging", "no"), ("Main", "unknown")]
)
def test_a_workflow_names_its_only_call(tmp_path, title, expected):
    call = {"uses": "acme/ci/.github/workflows/java.yml@main", "secrets": "inherit"}
    write(tmp_path, {"app": call}, MAIN | {"pull_request": None})
    path = tmp_path / ".github/workflows/main.yml"
    path.write_text(path.read_text().replace("{", f'{{"name": "{title}",', 1))
    assert statuses(tmp_path) == {"app": expected}
    assert "fail" not in audit(tmp_path)["duties.only_production_pipeline_deploys"]


BUILD = "docker build --push -t ghcr.io/acme/shop:${{ github.ref_type == 'TYPE' && github.ref_name || github.sha }} ."
COPY = "crane copy ghcr.io/acme/SOURCE gcr.io/acme/shop:${{ inputs.tag }}"


@pytest.mark.parametrize(
    ("on", "script", "is_release"),
    [
        (TAGS, BUILD.replace("TYPE", "tag"), True),
        (TAGS, BUILD.replace("TYPE", "branch"), False),
        ({}, COPY.replace("SOURCE", "uat/shop:${{ inputs.tag }}"), True),
        ({}, COPY.replace("SOURCE", "shop:$GITHUB_SHA"), True),
    ],
)
def test_a_run_that_publishes_a_version_is_a_release(tmp_path, on, script, is_release):
    write(tmp_path, {"ship": job(step(script, ""), FLY)}, on | {"workflow_dispatch": {"inputs": {"tag": {}}}})
    assert ("fail" in audit(tmp_path)["pipelines.main_green_before_tag"]) == is_release
