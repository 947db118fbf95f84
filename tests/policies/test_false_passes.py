"""Evidence that conflicts or is not resolved gives a failure or an unknown result, and never a pass."""

import pytest

from tests import auditing
from tests.helpers.workflows import MAIN, job, statuses, step, write
from tests.policies.pipelines import ARGUMENTS, NEVER_RELEASES

LOGIN = {"uses": "docker/login-action@v3", "with": {"username": "me", "password": "${{ secrets.DOCKER_TOKEN }}"}}
BRANCHES = {"push": {"branches": ["main", "develop"]}}
ON_MAIN = "github.ref == 'refs/heads/main'"


def results(root, control: str, part: str = "") -> set[str]:
    return {each.status for each in auditing.audit_control(root, control) if part in each.subject}


def push(tags: str) -> dict:
    return {"uses": "docker/build-push-action@v6", "with": {"push": True, "tags": tags}}


@pytest.mark.parametrize(
    ("command", "status"),
    [
        ("npx serverless deploy --stage production", "unknown"),
        ("zork deploy --env=prod", "unknown"),
        ("helm upgrade shop . -f values-prod.yaml", "unknown"),
        ("helm upgrade shop . -f values-prod.yaml -n dev", "no"),
        ("vercel deploy --prod", "no"),
        ("zork deploy --env-file .env.production", "no"),
        ("zork deploy --app live-scores", "no"),
        ("aws s3 sync s3://shop-prod s3://shop-dev", "no"),
    ],
)
def test_a_command_that_names_production_in_another_environment_is_a_question(tmp_path, command, status):
    write(tmp_path, {"deploy": job(step(command, "AWS_SECRET_ACCESS_KEY"), environment="dev")})
    assert statuses(tmp_path) == {"deploy": status}


@pytest.mark.parametrize(
    ("command", "secret", "status"),
    [
        ("python sync.py", "DATABASE_URL_PRODUCTION", "unknown"),
        ("node fetch-prices.js", "PROD_MONGO_URI", "unknown"),
        ("node expire.js", "DATABASE_URL", "unknown"),
        ("node report.js", "DATABASE_URL", "no"),
        ("node expire.js", "STAGING_DATABASE_URL", "no"),
        ("node expire.js", "PROD_READONLY_DATABASE_URL", "no"),
        ("npm test", "PROD_DATABASE_URL", "no"),
    ],
)
def test_a_scheduled_script_with_the_production_database_is_a_question(tmp_path, command, secret, status):
    write(tmp_path, {"run": job(step(command, secret))}, {"schedule": [{"cron": "0 0 * * *"}]})
    assert statuses(tmp_path) == {"run": status}


@pytest.mark.parametrize("way", ["step", "job", "variable"])
@pytest.mark.parametrize(
    ("script", "status"),
    [
        ('if [ "$GITHUB_REF_NAME" = main ]; then T=latest; else T=$GITHUB_SHA; fi', "fail"),
        ("if [[ $GITHUB_REF == refs/tags/* ]]; then T=latest; else T=edge; fi", "pass"),
        ("T=$(zork channel)", "unknown"),
        ("T=$(date +%s)", "pass"),
    ],
)
def test_a_tag_keeps_its_values_in_outputs_and_variables(tmp_path, way, script, status):
    select = {"id": "t", "run": f"{script}\necho pick=$T >> $GITHUB_{'ENV' if way == 'variable' else 'OUTPUT'}"}
    if way == "job":
        first = job(select, outputs={"pick": "${{ steps.t.outputs.pick }}"})
        jobs = {"name": first, "image": job(LOGIN, push("a/b:${{ needs.name.outputs.pick }}"), needs="name")}
    else:
        tag = "${{ steps.t.outputs.pick }}" if way == "step" else "$pick"
        jobs = {"image": job(LOGIN, select, {"run": f"docker build --push -t a/b:{tag} ."})}
    write(tmp_path, jobs, BRANCHES)
    assert results(tmp_path, NEVER_RELEASES) == {status}


@pytest.mark.parametrize(("tag", "status"), [("production", "fail"), ("v1.2.3", "fail"), ("edge", "pass")])
def test_a_literal_tag_in_an_output_counts_like_one_in_the_workflow(tmp_path, tag, status):
    script = f'if [ "$GITHUB_REF_NAME" = main ]; then T={tag}; else T=staging; fi\necho pick=$T >> $GITHUB_OUTPUT'
    steps = [LOGIN, {"id": "t", "run": script}, push("a/b:${{ steps.t.outputs.pick }}")]
    write(tmp_path, {"image": job(*steps)}, BRANCHES)
    assert results(tmp_path, NEVER_RELEASES) == {status}


@pytest.mark.parametrize(
    ("tags", "status"),
    [
        (f"a/b:${{{{ {ON_MAIN} && 'latest' || github.sha }}}}", "fail"),
        (f"a/b:x\n${{{{ {ON_MAIN} && 'a/b:latest' || '' }}}}", "fail"),
        (f"a/b:x\n${{{{ {ON_MAIN} && format('{{0}}:latest', vars.IMAGE) || '' }}}}", "fail"),
        ("a/b:${{ github.ref_type == 'tag' && 'latest' || github.sha }}", "pass"),
        ("a/b:${{ vars.MODE == 'on' && 'latest' || github.sha }}", "unknown"),
        ("a/b:${{ vars.CHANNEL }}", "unknown"),
        ("a/b:main-${{ vars.CHANNEL }}", "pass"),
        ("a/b:${{ github.run_number }}", "pass"),
    ],
)
def test_an_expression_can_select_latest(tmp_path, tags, status):
    write(tmp_path, {"image": job(LOGIN, push(tags))}, BRANCHES)
    assert results(tmp_path, NEVER_RELEASES) == {status}


@pytest.mark.parametrize(
    ("name", "commands", "status"),
    [
        ("build", "dotnet publish -p:ContainerRegistry=ghcr.io -p:ContainerImageTags=latest", "fail"),
        ("build", "dotnet publish -c Release", "unknown"),
        ("build", "bazel run //shop:oci", "unknown"),
        ("publish", "./gradlew build", "unknown"),
        ("build", "./gradlew build", "pass"),
        ("test", "zork start", "pass"),
        ("build", "docker pull a/tools:1\nzork build", "pass"),
        ("build", "docker compose run site build", "pass"),
    ],
)
def test_a_build_after_an_unexplained_login_may_push_an_image(tmp_path, name, commands, status):
    write(tmp_path, {name: job(LOGIN, {"run": commands})})
    assert results(tmp_path, NEVER_RELEASES) == {status}


@pytest.mark.parametrize(
    ("workflow", "keys", "status"),
    [
        ("ecr-deploy-staging", {"secrets": "inherit"}, "unknown"),
        ("ci", {"permissions": {"packages": "write"}}, "unknown"),
        ("ci", {}, "pass"),
        ("lint", {"secrets": "inherit"}, "pass"),
    ],
)
def test_an_unread_workflow_with_access_to_a_registry_may_release(tmp_path, workflow, keys, status):
    name = "staging" if "staging" in workflow else "call"
    write(tmp_path, {name: {"uses": f"acme/flows/.github/workflows/{workflow}.yml@main", **keys}}, file=name)
    assert results(tmp_path, NEVER_RELEASES) == {status}


@pytest.mark.parametrize(("secret", "status"), [("SONAR_TOKEN", "pass"), ("API_TOKEN", "unknown")])
def test_the_token_of_a_scanner_reaches_no_registry(tmp_path, secret, status):
    (tmp_path / "Dockerfile").write_text("FROM scratch\n")
    call = {"uses": "acme/flows/.github/workflows/sonar.yml@main", "secrets": {secret: f"${{{{ secrets.{secret} }}}}"}}
    write(tmp_path, {"call": call})
    assert results(tmp_path, NEVER_RELEASES) == {status}


@pytest.mark.parametrize(("name", "status"), [("KEY", "fail"), ("HOST", "pass")])
@pytest.mark.parametrize(
    "makefile",
    [
        "include config.env\ngo:\n\tzork --use=$(NAME)\n",
        "V=`grep 'NAME' config.env | sed 's/^.*=//'`\ngo:\n\tzork --use=$(V)\n",
        "go:\n\t. ./config.env; zork --use $$NAME\n",
    ],
)
def test_a_secret_reaches_an_argument_through_a_file(tmp_path, makefile, name, status):
    (tmp_path / "Makefile").write_text(makefile.replace("NAME", name))
    settings = step('echo "KEY=$API_TOKEN" > config.env\necho HOST=shop >> config.env')
    write(tmp_path, {"go": job(settings, {"run": "make go"})})
    assert results(tmp_path, ARGUMENTS) == {status}


@pytest.mark.parametrize(
    ("steps", "status"),
    [
        ([step("doppler run --command 'zork -p $DB_PASSWORD'", "DOPPLER_TOKEN")], "fail"),
        ([step("doppler run --command='zork -p $DB_PASSWORD'", "DOPPLER_TOKEN")], "fail"),
        ([step('zork -p "$(doppler secrets get DB_PASSWORD --plain)"', "DOPPLER_TOKEN")], "fail"),
        ([step("hashicorp/vault-action@v3", ""), step('docker run -e DB_URL="$DB_URL" shop', "")], "fail"),
        ([step('echo "$ENV_FILE" > .env', "ENV_FILE"), step("source .env\nzork -p $DB_PASSWORD", "")], "fail"),
        ([step("doppler run --command 'zork -h $DB_HOST'", "DOPPLER_TOKEN")], "pass"),
        ([step("doppler run --command 'echo $DB_PASSWORD | zork'", "DOPPLER_TOKEN")], "pass"),
        ([step("zork -p $DB_PASSWORD")], "pass"),
        ([step("while read -r secret; do zork get $secret; done < names", "DOPPLER_TOKEN")], "pass"),
        ([step("zork -t ${{ steps.auth.outputs.access_token }}", "DOPPLER_TOKEN")], "pass"),
    ],
)
def test_a_password_from_a_secret_manager_must_not_be_an_argument(tmp_path, steps, status):
    write(tmp_path, {"go": job(*steps)})
    assert results(tmp_path, ARGUMENTS) == {status}


@pytest.mark.parametrize("scripts", ['"docker run -d a/b:1" "curl -f localhost/health"', "@start.sh"])
def test_the_script_of_an_azure_machine_deploys_and_cannot_fail_the_job(tmp_path, scripts):
    (tmp_path / "start.sh").write_text("docker run -d a/b:1\n")
    command = f"az vm run-command invoke -g shop -n web --command-id RunShellScript --scripts {scripts}"
    write(tmp_path, {"deploy": job(step(command, "AZURE_KEY"), environment="production")})
    assert results(tmp_path, "digests.deploy_by_digest") == results(tmp_path, "rollouts.watched") == {"fail"}


@pytest.mark.parametrize(("option", "status"), [("--live", "scope"), ("--other", "no")])
def test_a_script_can_rewrite_its_options_with_set(tmp_path, option, status):
    (tmp_path / "run.sh").write_text(
        'for A in "$@"; do shift; case "$A" in --live) set -- "$@" -p;; *) set -- "$@" -d;; esac; done\n'
        "while getopts dp F; do case $F in p) kubectl apply -n production -f k.yaml;; esac; done\n"
    )
    write(tmp_path, {"go": job(step(f"./run.sh {option}", "KUBECONFIG"))})
    assert statuses(tmp_path) == {"go": status}


def ship(stage: str) -> dict:
    image = f"acme/shop-{stage}:${{{{ github.sha }}}}"
    return job(LOGIN, push(image), step(f"kubectl -n {stage} set image deploy/shop shop={image}", f"KUBE_{stage}"))


def test_a_development_job_must_not_push_with_the_key_of_production(tmp_path):
    write(tmp_path, {"deploy_dev": ship("dev"), "deploy_prod": ship("prod")})
    assert results(tmp_path, "credentials.scoped", "deploy_dev#DOCKER_TOKEN") == {"fail"}


@pytest.mark.parametrize(("branch", "status"), [("feature-cart", "fail"), ("main", "pass")])
def test_a_side_branch_must_not_push_with_the_key_of_production(tmp_path, branch, status):
    write(tmp_path, {"deploy_prod": ship("prod")}, MAIN)
    write(
        tmp_path, {"image": job(LOGIN, push("acme/cart:${{ github.sha }}"))}, {"push": {"branches": [branch]}}, "cart"
    )
    assert results(tmp_path, "credentials.scoped", "image#DOCKER_TOKEN") == {status}


def test_the_branch_of_production_is_no_side_branch(tmp_path):
    on = {"push": {"branches": ["develop"]}}
    write(tmp_path, {"deploy_prod": ship("prod")}, on)
    write(tmp_path, {"image": job(LOGIN, push("acme/cart:${{ github.sha }}"))}, on, "cart")
    assert results(tmp_path, "credentials.scoped", "image#DOCKER_TOKEN") == {"pass"}


def test_a_side_branch_can_build_an_image_for_production(tmp_path):
    deploy = ship("prod")
    deploy["steps"].append(step("kubectl -n prod set image deploy/cart cart=acme/cart:current", "KUBE_prod"))
    write(tmp_path, {"deploy_prod": deploy})
    write(tmp_path, {"image": job(LOGIN, push("acme/cart:current"))}, {"push": {"branches": ["cart"]}}, "cart")
    assert results(tmp_path, "credentials.scoped", "image#DOCKER_TOKEN") == {"pass"}


@pytest.mark.parametrize("has_own_job", [False, True])
@pytest.mark.parametrize("release", ["git push dokku@shop.example:shop main", "dokku/github-action@v1"])
def test_no_release_with_dokku_waits_without_its_checks(tmp_path, release, has_own_job):
    disable, deploy = step("ssh dokku@shop.example checks:disable shop", "SSH_KEY"), step(release, "SSH_KEY")
    jobs = {"prepare": job(disable), "deploy": job(deploy, needs="prepare")}
    write(tmp_path, jobs if has_own_job else {"deploy": job(disable, deploy)})
    assert results(tmp_path, "rollouts.watched", "/deploy") == {"unknown"}


@pytest.mark.parametrize("on", [MAIN, {**MAIN, "pull_request": {}}])
@pytest.mark.parametrize(("result", "status"), [("!= 'failure'", "fail"), ("== 'success'", "pass")])
def test_a_release_that_accepts_tests_skipped_by_a_commit_message_is_not_tested(tmp_path, on, result, status):
    test = job(step("pytest", ""), **{"if": "!contains(github.event.head_commit.message, 'hotfix')"})
    condition = f"always() && github.event_name == 'push' && needs.test.result {result}"
    release = job(step("git tag v1.2.3 && git push --tags", ""), needs="test", **{"if": condition})
    write(tmp_path, {"test": test, "release": release}, on)
    assert results(tmp_path, "pipelines.main_green_before_tag") == {status}
