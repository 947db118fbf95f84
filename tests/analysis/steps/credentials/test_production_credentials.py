"""Production credentials are found by the steps that they reach, whatever their names are."""

import pytest
from msgspec.structs import replace

from auditor.collectors.github_actions.credentials.change_access import add_access
from auditor.collectors.github_actions.credentials.runner_credentials import Runner
from auditor.collectors.github_actions.credentials.step_credentials import StepCredentials
from auditor.reports.common.stages import stages
from tests import auditing
from tests.analysis.steps.credentials.jobs import (
    FLY,
    HELM,
    OIDC,
    PRODUCTION,
    PUSH,
    ROLE,
    TEST,
    audit,
    job,
    login,
    not_passed,
    results,
    run,
    secret,
    workflow,
)
from tests.helpers import workflows

TERRAFORM = "terraform apply -auto-approve"


# Name -> the steps of a production job, its other keys, and the stored key with a word of its fix. "" if it uses none.
KEYS = {
    "variable of the tool": ([FLY], {}, "SHIP", "fly tokens create"),
    "beside harmless secrets": (
        [run("flyctl deploy", FLY_API_TOKEN="SHIP", SENTRY_AUTH_TOKEN="A", STRIPE_KEY="B")],
        {},
        "SHIP",
        "fly tokens",
    ),
    "unknown tool": (
        [run("quill deploy", QUILL_TOKEN="Q", MAPS_API_KEY="MAPS", SLACK_WEBHOOK="SLACK")],
        {},
        "Q",
        "If the platform accepts OIDC",
    ),
    "ssh agent": (
        [
            {"uses": "webfactory/ssh-agent@v0.9.0", "with": {"ssh-private-key": secret("BOX")}},
            run("bundle exec kamal deploy", RAILS_MASTER_KEY="MASTER"),
        ],
        {},
        "BOX",
        "authorized_keys",
    ),
    "key file of an earlier step": (
        [run('echo "$K" > ~/.ssh/id_ed25519', K="BOX"), run('ssh "app@$H" docker compose up -d', H="SERVER_HOST")],
        {},
        "BOX",
        "authorized_keys",
    ),
    "inputs of an action": (
        [{"uses": "appleboy/ssh-action@v1", "with": {"host": secret("A"), "key": secret("B"), "script": "./deploy"}}],
        {},
        "B",
        "authorized_keys",
    ),
    "deploy hook": ([run('curl -fsS -X POST "$URL"', URL="RENDER_DEPLOY_HOOK_URL")], {}, "RENDER_DEPLOY_HOOK_URL", ""),
    "deploy hook with GET": ([run('curl -fsS "$URL"', URL="DEPLOY_HOOK")], {}, "DEPLOY_HOOK", ""),
    "push to the host": ([run('git push "https://x:$K@git.heroku.com/shop.git" main', K="H")], {}, "H", "heroku"),
    "cloud login": (
        [{"uses": "azure/login@v2", "with": {"creds": secret("SP")}}, run("az webapp deploy --name shop")],
        {},
        "SP",
        "federated credential",
    ),
    "terraform": ([run("terraform apply -auto-approve", AWS_SECRET_ACCESS_KEY="TF")], {}, "TF", "role-to-assume"),
    "cluster token beside a role for the registry": (
        [login(), run(f"kubectl config set-credentials ci --token={secret('T')}"), run(HELM)],
        OIDC,
        "T",
        "kubeconfig",
    ),
    "role with secrets of the application": (
        [login(secret("ROLE")), run(HELM + ' --set "db=$P"', P="DB_PASSWORD", G="GOOGLE_MAPS_KEY")],
        OIDC,
        "",
        "",
    ),
    "role and a key for private modules": (
        [
            {"uses": "webfactory/ssh-agent@v0.9.0", "with": {"ssh-private-key": secret("MODULES")}},
            login(),
            run("terraform apply -auto-approve"),
        ],
        OIDC,
        "",
        "",
    ),
    "role and a migration": (
        [login(), run('migrate -path db -database "$DATABASE_URL" up', DATABASE_URL="DB"), run(HELM)],
        OIDC,
        "DB",
        "as the database password",
    ),
    "role and the settings of a database": (
        [login(), run("python manage.py migrate", POSTGRES_DB="A", POSTGRES_PASSWORD="B", STRIPE_KEY="C")],
        OIDC,
        "B",
        "as the database password",
    ),
    "role and the key of an unknown action": (
        [login(), {"uses": "quill/deploy@v1", "with": {"private-key": secret("BOX"), "env": f"A_KEY={secret('A')}"}}],
        OIDC,
        "BOX",
        "",
    ),
    "role and the key of an unknown script": (
        [login(), run("quill deploy", KEY="BOX_SSH_KEY", STRIPE_KEY="STRIPE_KEY")],
        OIDC,
        "BOX_SSH_KEY",
        "authorized_keys",
    ),
    "role and the key of the state": ([login(), run(TERRAFORM, ARM_ACCESS_KEY="STATE")], OIDC, "STATE", "federated"),
    "role and the password of a provider": (
        [login(), run(TERRAFORM, TF_VAR_pgpassword="PGPASSWORD", TF_VAR_pghost="PGHOST", TF_VAR_maps_key="MAPS_KEY")],
        OIDC,
        "PGPASSWORD",
        "as the database password",
    ),
    "settings that are sent to a server": (
        [
            {"uses": "webfactory/ssh-agent@v0.9.0", "with": {"ssh-private-key": secret("BOX")}},
            run(f"ssh dokku@example.com config:set shop JWT_SECRET={secret('JWT_SECRET')}"),
            run("ssh dokku@example.com ps:rebuild shop"),
        ],
        {},
        "BOX",
        "authorized_keys",
    ),
    "key that is named after the tool": (
        [run("serverless deploy", SERVERLESS_ACCESS_KEY="SLS", MAPS_API_KEY="MAPS")],
        {},
        "SLS",
        "",
    ),
    "choice between the keys of two environments": (
        [
            {"run": "flyctl deploy", "env": {"FLY_API_TOKEN": "${{ vars.X && secrets.SHIP || secrets.FLY_STAGING }}"}},
        ],
        {},
        "SHIP",
        "fly tokens",
    ),
    "personal token for a site": (
        [{"uses": "peaceiris/actions-gh-pages@v4", "with": {"personal_token": secret("SITE_PAT")}}],
        {},
        "SITE_PAT",
        "`GITHUB_TOKEN`",
    ),
    "role and the token of a Terraform backend": (
        [
            login(),
            {"uses": "hashicorp/setup-terraform@v3", "with": {"cli_config_credentials_token": secret("STATE")}},
            run(TERRAFORM),
        ],
        OIDC,
        "STATE",
        "",
    ),
    "push to a deployed branch": (
        [{"uses": "actions/checkout@v5", "with": {"token": secret("GH_PAT")}}, run("git push origin HEAD:production")],
        {},
        "GH_PAT",
        "`GITHUB_TOKEN`",
    ),
}


@pytest.mark.parametrize("name", KEYS)
def test_the_stored_key_is_reported_with_a_fix_for_its_platform(tmp_path, name):
    steps, keys, key, advice = KEYS[name]

    report = audit(tmp_path, cd=workflow(PUSH, deploy=job(*steps, environment="production", **keys)))

    result = results(report, "credentials.workload_identity")["cd.yml/deploy"]
    expected = [f"Job `deploy` authenticates with the long-lived secret `{key}`."] if key else []
    assert [finding.message for finding in result.findings] == expected
    assert result.status == ("fail" if key else "pass")
    assert all(advice in finding.fix for finding in result.findings)


def test_a_secret_of_the_application_is_not_the_key_of_a_self_hosted_runner(tmp_path):
    deploy = job(run(HELM + ' --set "db=$P"', P="DB_PASSWORD"), environment="production") | {"runs-on": "self-hosted"}

    report = audit(tmp_path, cd=workflow(PUSH, deploy=deploy))

    assert not_passed(report, "credentials.workload_identity") == {"cd.yml/deploy": "unknown"}


MIGRATE = run('migrate -path db -database "$DATABASE_URL" up', DATABASE_URL="SHIP")
APPLY, PLAN = run("terraform apply -auto-approve"), run("terraform plan")
SELECTED = "${{ github.event_name == 'push' && secrets.SHIP || secrets.OTHER }}"

# Name -> the production job, a job for pull requests, and the result for the latter.
REQUESTS = {
    "same secret": (job(FLY), job(TEST), "fail"),
    "other case": (job(FLY), job(run("npx vitest run", TOKEN="ship")), "fail"),
    "only production has an environment": (job(FLY, **PRODUCTION), job(TEST), "fail"),
    "another environment": (job(FLY, **PRODUCTION), job(TEST, environment="preview"), "pass"),
    "another secret": (job(FLY), job(run("npx vitest run", TOKEN="OTHER")), "pass"),
    "step that is skipped": (job(FLY), job(TEST | {"if": "github.ref == 'refs/heads/main'"}), "pass"),
    "secret selected by the event": (job(FLY), job({"run": "npx vitest run", "env": {"T": SELECTED}}), "pass"),
    "only tested for presence": (job(FLY), job({"run": "echo ${{ secrets.SHIP != '' }}"}), "pass"),
    "computed name": (job(FLY), job({"run": "make", "env": {"T": "${{ secrets[format('SH{0}', 'IP')] }}"}}), "fail"),
    "all secrets": (job(FLY), job({"run": "npx vitest run", "env": {"ALL": "${{ toJSON(secrets) }}"}}), "fail"),
    "error tracking": (
        job(run("flyctl deploy --app shop-prod", FLY_API_TOKEN="F", SENTRY_AUTH_TOKEN="SHIP")),
        job(TEST),
        "pass",
    ),
    "secret of an earlier step": (
        job(run("npm ci", TOKEN="SHIP"), run("flyctl deploy --app shop-prod", FLY_API_TOKEN="F")),
        job(TEST),
        "pass",
    ),
    "database of a migration": (job(MIGRATE, **PRODUCTION), job(TEST), "fail"),
    "plan with the production role": (job(login(), APPLY, **PRODUCTION, **OIDC), job(login(), PLAN, **OIDC), "fail"),
    "plan with another role": (
        job(login(), APPLY, **PRODUCTION, **OIDC),
        job(login(ROLE + "-x"), PLAN, **OIDC),
        "pass",
    ),
    "role that production replaces": (
        job(login(), login(ROLE + "-x"), APPLY, **PRODUCTION, **OIDC),
        job(login(), PLAN, **OIDC),
        "pass",
    ),
    "role in a variable of each environment": (
        job(login("${{ vars.ROLE }}"), APPLY, **PRODUCTION, **OIDC),
        job(login("${{ vars.ROLE }}"), PLAN, environment="dev", **OIDC),
        "pass",
    ),
}


@pytest.mark.parametrize("name", REQUESTS)
def test_a_pull_request_must_not_receive_a_production_credential(tmp_path, name):
    deploy, check, status = REQUESTS[name]

    report = audit(tmp_path, cd=workflow(PUSH, deploy=deploy), ci=workflow("pull_request", check=check))

    assert results(report, "pipelines.pr_never_publishes")["ci.yml/check"].status == status
    assert list(not_passed(report, "credentials.scoped").values()) == ([] if status == "pass" else [status])


def test_a_name_that_several_environments_use_may_have_another_value_outside_of_them(tmp_path):
    staging = job(run("flyctl deploy --app shop-staging", FLY_API_TOKEN="SHIP"), environment="staging")

    report = audit(
        tmp_path,
        cd=workflow(PUSH, staging=staging, deploy=job(FLY, **PRODUCTION)),
        ci=workflow("pull_request", check=job(TEST)),
    )

    assert not_passed(report, "credentials.scoped") == {"ci.yml/check#SHIP": "unknown"}


@pytest.mark.parametrize(
    ("secrets", "failed"),
    [("inherit", True), ({"ALIAS": secret("SHIP")}, True), ({"ALIAS": secret("OTHER")}, False), ({}, False)],
)
def test_a_called_workflow_receives_only_what_its_caller_passes(tmp_path, secrets, failed):
    declared = {"workflow_call": {"secrets": {"ALIAS": {"required": False}, "SHIP": {"required": False}}}}
    call = {"uses": "./.github/workflows/tests.yml"} | ({"secrets": secrets} if secrets else {})

    report = audit(
        tmp_path,
        cd=workflow(PUSH, deploy=job(FLY)),
        ci=workflow("pull_request", call=call),
        tests=workflow(declared, test=job(run("npx vitest run", A="ALIAS", B="SHIP"))),
    )

    assert not_passed(report, "credentials.scoped") == ({"ci.yml/call/test#SHIP": "fail"} if failed else {})


def test_a_pull_request_must_not_pass_all_secrets_to_a_workflow_that_was_not_read(tmp_path):
    call = {"uses": "other/ci/.github/workflows/tests.yml@v1", "secrets": "inherit"}

    report = audit(tmp_path, cd=workflow(PUSH, deploy=job(FLY)), ci=workflow("pull_request", call=call))

    [finding] = results(report, "credentials.scoped")["ci.yml/call#SHIP"].findings
    assert "replace `secrets: inherit`" in finding.fix


def test_only_jobs_that_need_a_production_secret_may_receive_it(tmp_path):
    jobs = {
        "test": job(run("pnpm run test:ci")),
        "staging": job(run("flyctl deploy --app shop-staging")),
        "deploy": job(run("flyctl deploy --app shop-prod")),
        "smoke": job(run('npx playwright test --token "$FLY_API_TOKEN"'), needs="deploy"),
    }

    report = audit(tmp_path, cd=workflow(PUSH, {"FLY_API_TOKEN": secret("SHIP"), "K": secret("MAPS_KEY")}, **jobs))

    assert not_passed(report, "credentials.scoped") == {"cd.yml/test#SHIP": "fail", "cd.yml/staging#SHIP": "fail"}


@pytest.mark.parametrize(("path", "status"), [(".", "fail"), ("site", "pass")])
def test_files_of_a_pull_request_must_not_replace_those_of_a_job_with_the_production_secret(tmp_path, path, status):
    inputs = {"name": "site", "run-id": "${{ github.event.workflow_run.id }}", "github-token": "x", "path": path}
    download = {"uses": "actions/download-artifact@v5", "with": inputs}
    preview = job(download, run("flyctl deploy --app shop-preview", FLY_API_TOKEN="SHIP"))

    report = audit(
        tmp_path,
        cd=workflow(PUSH, deploy=job(FLY)),
        ci=workflow("pull_request", build=job(run("make"))) | {"name": "ci"},
        preview=workflow({"workflow_run": {"workflows": ["ci"], "types": ["completed"]}}, preview=preview),
    )

    assert results(report, "pipelines.pr_never_publishes")["preview.yml/preview"].status == status


def test_the_name_of_a_resource_may_be_an_argument(tmp_path):
    command = 'gcloud run deploy shop --service-account "$ACCOUNT" --set-env-vars "P=$PASSWORD"'
    deploy = job(run(command, ACCOUNT="RUNTIME_SERVICE_ACCOUNT", PASSWORD="DB_PASSWORD"))

    report = audit(tmp_path, cd=workflow(PUSH, deploy=deploy))

    [finding] = results(report, "credentials.not_on_argv")["cd.yml/deploy"].findings
    assert "`DB_PASSWORD`" in finding.message


@pytest.mark.parametrize(
    ("secret", "is_reported"), [("SITE_URL", False), ("LOG_DATASET", False), ("DATABASE_URL", True)]
)
def test_an_address_in_an_argument_is_no_leak(tmp_path, secret, is_reported):
    workflows.write(tmp_path, {"go": workflows.job({"run": f"zork ${{{{ secrets.{secret} }}}}"})})
    (fact,) = auditing.collect(tmp_path).job.values()
    assert bool(fact.disclosures) == is_reported


def test_the_build_for_another_environment_must_not_have_the_production_key(tmp_path):
    def pipeline(branch, stage):
        build = job(run("docker push r.example.com/shop:1", AWS_SECRET_ACCESS_KEY="SHIP"))
        deploy = job(run(f"serverless deploy --stage {stage}", AWS_SECRET_ACCESS_KEY="SHIP"), needs="build")
        return workflow({"push": {"branches": [branch]}}, build=build, deploy=deploy)

    report = audit(tmp_path, cd=pipeline("main", "prod"), qa=pipeline("staging", "staging"))

    assert not_passed(report, "credentials.scoped") == {"qa.yml/build#SHIP": "fail", "qa.yml/deploy#SHIP": "fail"}


@pytest.mark.parametrize(("name", "status"), [("MAPS_KEY", "unknown"), ("DB_PASSWORD", "fail")])
def test_a_secret_of_the_application_does_not_prove_a_path(tmp_path, name, status):
    apply = job(login(), run("terraform apply -auto-approve", TF_VAR_value=name), **PRODUCTION, **OIDC)
    plan = job(run("terraform plan", TF_VAR_value=name))

    report = audit(tmp_path, cd=workflow(PUSH, apply=apply), ci=workflow("pull_request", plan=plan))

    assert not_passed(report, "credentials.scoped") == {f"ci.yml/plan#{name}": "fail"}
    assert list(not_passed(report, "duties.two_people_at_least").values()) == [status]


def test_the_key_in_the_variables_of_the_workflow_is_reported_for_jobs_that_do_not_use_it(tmp_path):
    deploy = {"uses": "azure/webapps-deploy@v3", "with": {"app-name": "shop", "publish-profile": "${{ env.SITE }}"}}
    jobs = {
        "image": job(run("docker push r.example.com/shop:1")),
        "deploy": job(deploy, needs="image"),
        "ping": job(run("curl -fsS https://shop.example.com/healthz"), needs="deploy"),
    }

    report = audit(tmp_path, cd=workflow(PUSH, {"SITE": secret("SITE")}, **jobs))

    assert not_passed(report, "credentials.scoped") == {"cd.yml/image#SITE": "fail", "cd.yml/ping#SITE": "fail"}


def test_a_job_that_only_logs_in_must_not_have_the_production_key(tmp_path):
    log_in = run(f"oc login --token={secret('SHIP')}")

    report = audit(tmp_path, cd=workflow(PUSH, deploy=job(log_in, run(HELM))), dev=workflow(PUSH, look=job(log_in)))

    assert not_passed(report, "credentials.scoped") == {"dev.yml/look#SHIP": "fail"}


def test_a_key_that_is_named_after_a_stage_is_the_same_in_each_environment(tmp_path):
    jobs = {
        name: job(run("flyctl deploy", FLY_API_TOKEN="FLY_STAGING"), environment=name)
        for name in ("staging", "production")
    }

    report = audit(tmp_path, cd=workflow(PUSH, **jobs))

    assert not_passed(report, "credentials.scoped") == {"cd.yml/staging#FLY_STAGING": "fail"}


def test_ids_and_hosts_are_no_production_secrets(tmp_path):
    check = job(run("npx vitest run", A="PROD_MAPS_CLIENT_ID", B="PROD_DB_HOST", C="PROD_DB_PASSWORD"))

    report = audit(tmp_path, cd=workflow(PUSH, deploy=job(FLY)), ci=workflow("pull_request", check=check))

    assert not_passed(report, "credentials.scoped") == {"ci.yml/check#PROD_DB_PASSWORD": "fail"}


def test_a_path_around_an_unread_environment_says_why_an_approval_does_not_help(tmp_path):
    checkout = {"uses": "actions/checkout@v5", "with": {"ref": "${{ inputs.version }}"}}
    on = {"workflow_dispatch": {"inputs": {"version": {"type": "string"}}}}

    report = audit(tmp_path, cd=workflow(on, deploy=job(checkout, FLY, **PRODUCTION)))

    (service,) = report.services.values()
    assert service.paths[0].summary.endswith("does not help, because the branch or tag can move after it.")
    assert stages(service.paths[0], service)[3].label == "no effect"


def test_the_example_path_is_that_of_a_job_that_is_named_production(tmp_path):
    report = audit(tmp_path, a=workflow(PUSH, deploy=job(FLY)), production=workflow(PUSH, deploy=job(FLY)))

    (service,) = report.services.values()
    assert service.paths[0].name == "production.yml/deploy"


@pytest.mark.parametrize(
    ("version", "manager", "is_cached"), [(5, "yarn@4.1.0", True), (6, "yarn@4.1.0", False), (6, "npm@11.0.0", True)]
)
def test_the_default_cache_of_node_depends_on_the_package_manager(tmp_path, version, manager, is_cached):
    (tmp_path / "package.json").write_text(f'{{"packageManager": "{manager}"}}')
    audit(tmp_path, cd=workflow(PUSH, deploy=job({"uses": f"actions/setup-node@v{version}"}, FLY)))

    (fact,) = auditing.collect(tmp_path).job.values()
    assert any(each.type == "cache" for each in fact.inputs or ()) == is_cached


@pytest.mark.parametrize(
    ("options", "is_input"), [("--format=%cd --date=format:'%b %d'", False), ("--format=%b", True)]
)
def test_the_date_of_a_commit_is_no_input(tmp_path, options, is_input):
    look_up = run(f'echo "TEXT=$(git log -1 {options})" >> "$GITHUB_ENV"')
    audit(tmp_path, cd=workflow(PUSH, deploy=job(look_up, run("echo ${{ env.TEXT }}"), FLY)))

    (fact,) = auditing.collect(tmp_path).job.values()
    assert any(each.name == "git log" for each in fact.inputs or ()) == is_input


def test_a_job_with_unknown_effects_causes_no_error(tmp_path):
    call = {"uses": "other/ci/.github/workflows/run.yml@main", "secrets": "inherit"}
    build = job(run("docker push r.example.com/shop:1", FLY_API_TOKEN="SHIP"))

    report = audit(tmp_path, cd=workflow(PUSH, deploy=job(FLY)), ci=workflow(PUSH, build=build, call=call))

    assert "error" not in {result.status for result in report.results}


@pytest.mark.parametrize(("name", "keys"), [("AZURE_AKS", [("AZURE_AKS", "azure")]), ("SLACK_WEBHOOK", [])])
def test_the_secret_of_a_workflow_that_was_not_read_is_its_key(tmp_path, name, keys):
    audit(tmp_path, cd=workflow(PUSH, deploy=job(run("quill deploy", QUILL_TOKEN="Q"), **PRODUCTION)))
    (fact,) = auditing.collect(tmp_path).job.values()
    call = replace(fact.touches[0], credential=name)

    touch = add_access(call, StepCredentials(), Runner(has_identity=False, is_hosted=True))

    assert [(key.name, key.platform) for key in touch.access if key.kind == "key"] == keys


@pytest.mark.parametrize(
    ("runner", "first", "argument", "expected"),
    [
        ("self-hosted", {"run": "Start-Sleep 5"}, secret("FEED_TOKEN"), "fail"),
        ("self-hosted", {"run": "Start-Sleep 5"}, "none", "pass"),
        ("self-hosted", {"run": "sleep 5"}, "none", "pass"),
        ("self-hosted", {"run": "sleep 5"}, secret("FEED_TOKEN"), "unknown"),
        ("self-hosted", {"run": "Start-Sleep 5", "shell": "pwsh"}, secret("FEED_TOKEN"), "unknown"),
        ("self-hosted", {"run": "ssh host '\nStart-Sleep 5'"}, secret("FEED_TOKEN"), "unknown"),
        (["self-hosted", "Linux"], {"run": "Start-Sleep 5"}, secret("FEED_TOKEN"), "unknown"),
    ],
)
def test_arguments_do_not_pass_because_the_shell_of_a_runner_is_unknown(tmp_path, runner, first, argument, expected):
    script = f'if ($feed -like "*shop*")\n{{\n  dotnet nuget add source shop --password {argument}\n}}'
    report = audit(tmp_path, ship=workflow(PUSH, deploy=job(first, run(script), FLY) | {"runs-on": runner}))
    assert results(report, "credentials.not_on_argv")["ship.yml/deploy"].status == expected


@pytest.mark.parametrize(("apps", "expected"), [(["pay", "shop"], "fail"), (["pay", "web"], "unknown")])
def test_an_unreadable_script_does_not_hide_the_arguments_of_later_variants(tmp_path, apps, expected):
    unreadable, step = (run(f"{start}tool --password {secret('FEED_TOKEN')}") for start in ("if ", ""))
    deploy = job(unreadable, step | {"if": "matrix.app == 'shop'"}, run("flyctl deploy --app ${{ matrix.app }}"))
    report = audit(tmp_path, ship=workflow(PUSH, deploy=deploy | {"strategy": {"matrix": {"app": apps}}}))
    assert not_passed(report, "credentials.not_on_argv") == {"ship.yml/deploy": expected}


def test_an_unreadable_script_does_not_hide_the_arguments_of_later_steps(tmp_path):
    steps = [run(f"{start}tool --password {secret('FEED_TOKEN')}") for start in ("if ", "")]
    report = audit(tmp_path, ship=workflow(PUSH, deploy=job(*steps, FLY)))
    assert not_passed(report, "credentials.not_on_argv") == {"ship.yml/deploy": "fail"}


@pytest.mark.parametrize(("name", "expected"), [("HOSTER_PAT", "fail"), ("GH_PAT", "unknown")])
def test_a_personal_access_token_can_belong_to_the_platform(tmp_path, name, expected):
    steps = [{"uses": "hoster-actions/auth@v1", "with": {"pat": secret(name)}}, {"uses": "hoster-actions/deploy@v1"}]
    report = audit(tmp_path, ship=workflow(PUSH, deploy=job(*steps, environment="production")))
    assert not_passed(report, "credentials.workload_identity") == {"ship.yml/deploy": expected}


@pytest.mark.parametrize(("name", "expected"), [("SHOP_KEY_PRODUCTION", ["unknown"]), ("SHOP_KEY", [])])
@pytest.mark.parametrize("event", [PUSH, "pull_request"])
def test_another_environment_can_inherit_a_secret_that_is_named_after_production(tmp_path, event, name, expected):
    staging = job(run("flyctl deploy --app shop-staging", FLY_API_TOKEN="OTHER"), environment="staging")
    report = audit(
        tmp_path,
        ship=workflow(PUSH, deploy=job(login(), run("python deploy.py production", KEY=name), **OIDC)),
        stage=workflow(event, {name: secret(name)}, stage=staging),
    )
    assert list(not_passed(report, "credentials.scoped").values()) == expected
