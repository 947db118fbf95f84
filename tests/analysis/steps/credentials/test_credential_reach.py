"""Which credentials count as those of production, and which open questions the files decide."""

import pytest

from tests.analysis.steps.credentials.jobs import (
    FLY,
    OIDC,
    PRODUCTION,
    PUSH,
    ROLE,
    audit,
    job,
    login,
    results,
    run,
    secret,
)
from tests.analysis.steps.credentials.jobs import workflow as flow
from tests.analysis.steps.credentials.reach import GATED, REQUESTS, SCHEDULE, SCOPED, SHIP, status

AGENT = {"uses": "webfactory/ssh-agent@v0.9.0", "with": {"ssh-private-key": secret("BOX")}}
KAMAL = run("bundle exec kamal deploy")


@pytest.mark.parametrize(
    ("steps", "role", "expected"),
    [
        ([login(), AGENT, KAMAL], ROLE, "fail"),
        ([login(secret("ROLE")), AGENT, KAMAL], secret("ROLE"), "fail"),
        ([login(f"{ROLE}-prod"), FLY], f"{ROLE}-prod", "fail"),
        ([login(), FLY], ROLE, "unknown"),
        ([login(), AGENT, KAMAL], f"{ROLE}-web", "pass"),
        ([login(f"{ROLE}-readonly"), AGENT, KAMAL], f"{ROLE}-readonly", "pass"),
        ([login(f"{ROLE}-cache"), FLY], f"{ROLE}-cache", "pass"),
        ([login(f"{ROLE}-staging"), AGENT, KAMAL], f"{ROLE}-staging", "pass"),
        ([login(), login(f"{ROLE}-web"), AGENT, KAMAL], ROLE, "pass"),
        ([AGENT, KAMAL, login()], ROLE, "pass"),
    ],
)
def test_the_role_that_is_in_effect_for_a_deployment_is_a_production_credential(tmp_path, steps, role, expected):
    report = audit(
        tmp_path,
        cd=flow(PUSH, deploy=job(*steps, **OIDC)),
        ci=flow("pull_request", test=job(login(role), run("npx vitest run"), **OIDC)),
    )

    assert status(report, REQUESTS, "ci.yml/test") == expected


@pytest.mark.parametrize("command", ["deploy", "rollback 1"])
def test_staging_must_not_assume_the_role_of_a_production_job_with_another_key(tmp_path, command):
    staging = job(login(), AGENT, run(f"bundle exec kamal {command} -d staging"), environment="staging", **OIDC)
    report = audit(tmp_path, cd=flow(PUSH, a=staging, b=job(login(), AGENT, KAMAL, **OIDC, **PRODUCTION)))

    assert status(report, SCOPED, "cd.yml/a#") == "fail"


@pytest.mark.parametrize(
    ("step", "registry", "expected"),
    [
        (login(), "1.dkr.ecr.eu-west-1.amazonaws.com", "fail"),
        (login(secret("DEV_ROLE")), "${{ vars.REGISTRY }}", "fail"),
        ({"uses": "acme/actions/ecr-auth@v1", "with": {"ecr_role": secret("ROLE")}}, "${{ vars.REGISTRY }}", "fail"),
        (login(), "ghcr.io", "pass"),
        (login(f"{ROLE}-readonly"), "${{ vars.REGISTRY }}", "pass"),
    ],
)
def test_the_role_that_publishes_the_production_image_is_a_production_credential(tmp_path, step, registry, expected):
    image = f"{registry}/shop:${{{{ github.sha }}}}"
    build = job(step, run(f"docker build -t {image} . && docker push {image}"), **OIDC)
    deploy = job(run(f"kubectl -n prod set image deploy/shop shop={image}", KUBECONFIG="CLUSTER"), needs="build")
    report = audit(
        tmp_path,
        cd=flow(PUSH, build=build, deploy=deploy),
        ci=flow("pull_request", scan=job(step, run(f"docker pull {image}"), **OIDC)),
    )

    assert status(report, REQUESTS, "ci.yml/scan") == expected
    assert status(report, SCOPED, "cd.yml") == "pass"


@pytest.mark.parametrize("has_deployment", [False, True])
@pytest.mark.parametrize(
    ("step", "expected"),
    [
        (run("npx vitest run", TOKEN="QUILL_KEY"), "unknown"),
        (run("vercel deploy", VERCEL_TOKEN="QUILL_KEY"), "unknown"),
        (run("npx vitest run", TOKEN="OTHER_KEY"), "pass"),
        (run("npx vitest run", TOKEN="CODECOV_TOKEN"), "pass"),
        (run("npx vitest run", TOKEN="NPM_TOKEN"), "pass"),
    ],
)
def test_a_pull_request_with_the_key_of_an_open_question_does_not_pass(tmp_path, step, expected, has_deployment):
    report = audit(
        tmp_path,
        a=flow(PUSH, go=job(run("quill go", A="QUILL_KEY", B="CODECOV_TOKEN", C="NPM_TOKEN"))),
        ci=flow("pull_request", test=job(step)),
        **({"cd": SHIP} if has_deployment else {}),
    )

    assert status(report, GATED, "a.yml/go") == "unknown"
    assert status(report, REQUESTS, "ci.yml/test") == expected


def test_a_pull_request_with_the_role_of_an_open_question_does_not_pass(tmp_path):
    report = audit(
        tmp_path,
        a=flow(PUSH, go=job(login(), run("quill go"), **OIDC)),
        ci=flow("pull_request", test=job(login(), run("npx vitest run"), **OIDC)),
        cd=SHIP,
    )

    assert status(report, GATED, "a.yml/go") == "unknown"
    assert status(report, REQUESTS, "ci.yml/test") == "unknown"


def test_the_key_of_a_copy_to_staging_casts_no_doubt_on_pull_requests(tmp_path):
    copy = job(run("node tasks/rows.js", A="PROD_DB_URL", B="BUCKET_AWS_SECRET"))
    tests = job(run("npx vitest run", B="BUCKET_AWS_SECRET"))
    report = audit(
        tmp_path, cd=SHIP, a=flow(SCHEDULE, **{"refresh-staging": copy}), ci=flow("pull_request", test=tests)
    )

    assert status(report, REQUESTS, "ci.yml/test") == "pass"


GPG = {"uses": "crazy-max/ghaction-import-gpg@v6", "with": {"gpg_private_key": secret("GPG_PRIVATE_KEY")}}


@pytest.mark.parametrize(("key", "expected"), [("GITHUB_TOKEN", "unknown"), ("SONATYPE_PASSWORD", "pass")])
def test_a_gpg_key_may_decrypt_the_credentials_of_a_deployment(tmp_path, key, expected):
    deploy = job(GPG, run("quill deploy", KEY=key), **PRODUCTION)
    report = audit(tmp_path, cd=flow(PUSH, deploy=deploy), ci=flow("pull_request", test=job(GPG, run("npx vitest"))))

    assert status(report, REQUESTS, "ci.yml/test") == expected
    assert status(report, SCOPED, "ci.yml/test") == ("unknown" if expected == "unknown" else None)


@pytest.mark.parametrize("key", ["GPG_PASSPHRASE", "SIGNING_KEY"])
def test_a_signing_key_does_not_prove_a_deployment(tmp_path, key):
    report = audit(tmp_path, cd=flow(PUSH, deploy=job(run("bun run tools/redeploy", KEY=key), **PRODUCTION)))

    assert status(report, "rollouts.smoke_and_rollback", "cd.yml") == "unknown"


def test_stages_may_share_a_role_that_their_deployment_tool_does_not_use(tmp_path):
    staging = job(login(), run("flyctl deploy --app shop-staging", FLY_API_TOKEN="OTHER"), **OIDC)
    report = audit(tmp_path, cd=flow(PUSH, deploy=job(login(), FLY, **OIDC)), a=flow(PUSH, staging=staging))

    assert status(report, SCOPED, "a.yml") is None


@pytest.mark.parametrize(
    ("inputs", "expected"),
    [
        ({"pr_number": {"required": True}}, (None, "pass")),
        ({"pr_number": {"required": False}}, ("unknown", "unknown")),
        ({"pr_number": {"required": True}, "server": {"required": True}}, ("unknown", "unknown")),
        ({}, ("unknown", "unknown")),
    ],
)
def test_a_manual_teardown_for_one_pull_request_removes_a_preview(tmp_path, inputs, expected):
    teardown = job({"uses": "acme/vm-action@v1", "with": {"action": "destroy", "key": secret("VM_SSH_KEY")}})
    report = audit(
        tmp_path,
        cd=SHIP,
        a=flow({"workflow_dispatch": {"inputs": inputs}}, teardown=teardown),
        ci=flow({"pull_request": {"types": ["closed"]}}, teardown=teardown),
    )

    assert (status(report, GATED, "a.yml"), status(report, REQUESTS, "ci.yml")) == expected


@pytest.mark.parametrize(
    ("command", "key", "keys", "expected"),
    [
        ("heroku run rails totals --app ${{ secrets.APP }}", "HEROKU_KEY", {}, "unknown"),
        ("heroku restart --app=${{ secrets.APP }}", "HEROKU_KEY", {}, "unknown"),
        ("heroku run rails totals --app ${{ secrets.APP }}", "OTHER_KEY", {}, "unknown"),
        ("heroku run rails totals --app ${{ secrets.APP }}", "HEROKU_KEY", {"environment": "staging"}, None),
        ("heroku logs --app ${{ secrets.APP }}", "HEROKU_KEY", {}, None),
    ],
)
def test_a_change_with_the_target_and_key_of_production_is_a_question(tmp_path, command, key, keys, expected):
    inputs = {"heroku_api_key": secret("HEROKU_KEY"), "heroku_app_name": secret("APP")}
    report = audit(
        tmp_path,
        cd=flow(PUSH, deploy=job({"uses": "akhileshns/heroku-deploy@v3", "with": inputs})),
        a=flow(SCHEDULE, totals=job(run(command, HEROKU_API_KEY=key), **keys)),
    )

    assert status(report, GATED, "a.yml/totals") == expected


TASK = run("node tasks/totals.js", A="PROD_DB_URL", B="STAGING_DB_URL")


@pytest.mark.parametrize("name", ["totals", "purge-dev-accounts", "import-to-staging", "async-jobs-staging"])
def test_the_name_of_a_task_does_not_show_whether_it_needs_a_production_secret(tmp_path, name):
    report = audit(tmp_path, cd=SHIP, a=flow(SCHEDULE, **{name: job(TASK)}))

    assert (status(report, GATED, "a.yml"), status(report, SCOPED, "a.yml")) == ("unknown", "unknown")


def test_a_build_in_another_environment_must_not_have_a_production_secret(tmp_path):
    build = job(run("npm run build", A="PROD_DB_URL"), environment="staging")
    report = audit(tmp_path, cd=SHIP, a=flow(SCHEDULE, **{"build-async-staging": build}))

    assert status(report, SCOPED, "a.yml") == "fail"


def test_a_matrix_value_does_not_answer_the_question_about_a_task(tmp_path):
    task = job(TASK, strategy={"matrix": {"env": ["demo", "production"]}}, env={"ENV": "${{ matrix.env }}"})
    report = audit(tmp_path, cd=SHIP, a=flow(SCHEDULE, totals=task))

    assert {result.status for result in results(report, SCOPED).values() if "a.yml" in result.subject} == {"unknown"}


@pytest.mark.parametrize(
    ("file", "parameter", "name", "expected"),
    [
        ("update-manifest", "APP_PRIVATE_KEY", "KEY", "fail"),
        ("gitops", "token", "GH_PAT", "fail"),
        ("deploy-argocd", "github-token", "BOT", "fail"),
        ("deploy", "token", "GH_PAT", "pass"),
        ("docker-manifest-deploy", "token", "GH_PAT", "pass"),
        ("gitops", "password", "BASIC_PASSWORD", "unknown"),
    ],
)
def test_an_oidc_token_does_not_replace_the_key_for_a_gitops_repository(tmp_path, file, parameter, name, expected):
    call = {"uses": f"acme/ci/.github/workflows/{file}.yml@v1", "secrets": {parameter: secret(name)}, **OIDC}
    report = audit(
        tmp_path,
        cd=flow(PUSH, production={**call, "with": {"environment": "production"}}),
        ci=flow("pull_request", test=job(run("npx vitest run", TOKEN=name))),
    )

    assert status(report, REQUESTS, "ci.yml/test") == expected


@pytest.mark.parametrize(
    ("trigger", "expected"),
    [
        ({"branches-ignore": ["main"]}, None),
        ({"branches": ["**", "!main"]}, None),
        ({"branches": ["feature/**"]}, None),
        ({"branches": ["**"]}, "unknown"),
        ({"branches": ["release/*"]}, "unknown"),
        ({"branches-ignore": ["main"], "tags": ["v*"]}, "unknown"),
    ],
)
def test_an_unread_build_for_side_branches_is_no_release(tmp_path, trigger, expected):
    call = {"uses": "acme/ci/.github/workflows/build-image.yml@v1", "with": {"image_name": "shop"}, **OIDC}
    report = audit(tmp_path, cd=SHIP, a=flow({"push": trigger}, build=call))

    assert status(report, GATED, "a.yml") == expected
    assert status(report, "attestations.sbom_attested", "a.yml") == expected


@pytest.mark.parametrize(
    "keys", [{"secrets": "inherit"}, {"secrets": {"key": secret("PROD_KEY")}}, {"with": {"tag": "latest"}}]
)
def test_an_unread_build_for_side_branches_may_reach_production(tmp_path, keys):
    call = {"uses": "acme/ci/.github/workflows/build-image.yml@v1", **OIDC, **keys}
    report = audit(tmp_path, cd=SHIP, a=flow({"push": {"branches-ignore": ["main"]}}, build=call))

    assert status(report, GATED, "a.yml") == "unknown"


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("staging-${{ github.event.number || github.event.client_payload.pull_request.number }}", "fail"),
        ("preview-${{ github.head_ref }}", "fail"),
        ("${{ github.ref_name == 'main' && 'staging' || format('preview-{0}', github.ref_name) }}", "fail"),
        ("review/${{ github.sha }}", "fail"),
        ("staging-${{ vars.REGION }}", "unknown"),
        ("${{ vars.STAGE }}", "unknown"),
    ],
)
def test_an_environment_for_each_pull_request_has_no_reviewers(tmp_path, name, expected):
    preview = job(run("flyctl deploy --app shop-preview", FLY_API_TOKEN="SHIP"), environment=name)
    report = audit(tmp_path, cd=SHIP, a=flow({"pull_request": None, "workflow_dispatch": None}, preview=preview))

    assert status(report, REQUESTS, "a.yml") == expected


@pytest.mark.parametrize(
    ("repository", "head", "then", "expected"),
    [
        ("web", "client", "", "pass"),
        ("web", "another", "", "unknown"),
        ("gitops", "client", "", "unknown"),
        ("web", "client", "; await github.rest.pulls.merge({pull_number: 1})", "unknown"),
        ("web", "client", "; await github.graphql(enableAutoMerge)", "unknown"),
    ],
)
def test_a_script_can_open_the_pull_request_for_a_pushed_branch(tmp_path, repository, head, then, expected):
    inputs = {"repository": f"acme/{repository}", "path": "other", "token": secret("GH_PAT")}
    push = run("cd other && git checkout -b client && git commit -am x && git push origin client")
    script = f"await github.rest.pulls.create({{owner: 'acme', repo: '{repository}', head: '{head}', base: 'main'}})"
    request = {"uses": "actions/github-script@v7", "with": {"script": script + then}}
    report = audit(
        tmp_path, cd=SHIP, a=flow(PUSH, client=job({"uses": "actions/checkout@v4", "with": inputs}, push, request))
    )

    assert (status(report, GATED, "a.yml") or "pass") == expected


@pytest.mark.parametrize("secrets", ["inherit", {"KEY": secret("DEPLOY_KEY")}])
@pytest.mark.parametrize("name", ["build-image", "zork"])
def test_an_unread_workflow_beside_production_causes_no_error(tmp_path, name, secrets):
    call = {"uses": f"acme/flows/.github/workflows/{name}.yml@main", "secrets": secrets}
    deploy = job(run("zork deploy --env production", KEY="DEPLOY_KEY"))
    report = audit(tmp_path, cd=flow("workflow_dispatch", deploy=deploy), ci=flow(PUSH, build=call))

    assert status(report, GATED, "cd.yml/deploy") == "fail"
    assert [result.control for result in report.results if result.status == "error"] == []


@pytest.mark.parametrize(
    ("event", "key", "answer", "expected"),
    [
        ("issues", "DATABASE_URL", "", "unknown"),
        ("issue_comment", "DATABASE_URL", "", "unknown"),
        ("issues", "STAGING_DATABASE_URL", "", None),
        ("issues", "DATABASE_URL", ", excluded_jobs: [a.yml/go]", None),
    ],
)
def test_declared_targets_do_not_show_the_database_of_a_script(tmp_path, event, key, answer, expected):
    scope = f"scope: {{production: {{environments: [production]{answer}}}}}"
    (tmp_path / "auditor.yaml").write_text(f"organization: acme\n{scope}\n")
    task = flow(event, go=job(run("python grant.py", URL=key)))
    report = audit(tmp_path, cd=flow(PUSH, deploy=job(FLY, **PRODUCTION)), a=task)

    assert status(report, GATED, "a.yml/go") == expected


WRITE = 'echo "$K" | base64 -d > ~/.kube/config'
UPGRADE = "helm upgrade shop ./chart -n prod"
SECOND, EKS = run(WRITE, K="KUBE_B"), run("aws eks update-kubeconfig --name shop")
SET_CONTEXT = {"uses": "azure/k8s-set-context@v4", "with": {"kubeconfig": secret("KUBE_B")}}


@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        ([SECOND, run(UPGRADE)], "pass"),
        ([run(f"mkdir -p ~/.kube\n{WRITE}\nchmod 600 ~/.kube/config\n{UPGRADE}", K="KUBE_B")], "pass"),
        ([login(), EKS, run(UPGRADE)], "pass"),
        ([SET_CONTEXT, run(UPGRADE)], "pass"),
        ([SET_CONTEXT | {"if": "vars.NEW"}, run(UPGRADE)], "fail"),
        ([SECOND | {"if": "vars.NEW"}, run(UPGRADE)], "fail"),
        ([run(f"if [ -f new ]; then {WRITE}; fi", K="KUBE_B"), run(UPGRADE)], "fail"),
        ([run(WRITE.replace(">", ">>"), K="KUBE_B"), run(UPGRADE)], "fail"),
        ([run(f"{WRITE}.new", K="KUBE_B"), run(UPGRADE)], "fail"),
        ([run(f"{UPGRADE}\n{WRITE}", K="KUBE_B")], "fail"),
        ([SECOND, run(WRITE, K="KUBE_A"), run(UPGRADE)], "fail"),
        ([run("sed s/a/b/ ~/.kube/config > old"), run("cat old > ~/.kube/config"), run(UPGRADE)], "fail"),
        ([run("cp ~/.kube/config old"), SECOND, run(f"KUBECONFIG=old {UPGRADE}")], "fail"),
        ([run("cp ~/.kube/config old"), SECOND, run(f"mv old ~/.kube/config\n{UPGRADE}")], "fail"),
        ([login(), EKS, run(f"{UPGRADE} --kube-context first")], "fail"),
        ([login(), EKS, run(f"HELM_KUBECONTEXT=first {UPGRADE}")], "fail"),
        ([login(), run("aws redshift-serverless get-credentials"), run(UPGRADE)], "fail"),
        ([login(), EKS, run("python choose.py"), run(UPGRADE)], "fail"),
        ([login(), EKS, run("kubectl config use-context first"), run(UPGRADE)], "fail"),
        ([login(), run(f"{EKS['run']} || true"), run(UPGRADE)], "fail"),
    ],
)
def test_a_replaced_kubeconfig_does_not_reach_production(tmp_path, steps, expected):
    staging = [run(WRITE, K="KUBE_A"), run("helm upgrade shop ./chart -n staging")]
    tests = flow("pull_request", test=job(run("npx vitest run", K="KUBE_A")))
    report = audit(tmp_path, cd=flow(PUSH, deploy=job(*staging, *steps, **OIDC)), ci=tests)

    assert status(report, REQUESTS, "ci.yml/test") == expected
