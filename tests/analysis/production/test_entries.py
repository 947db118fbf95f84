"""An entry of `services` ends the guesses about its repository, but hides no environment, credential or target."""

import pytest

from auditor.analysis.production.rules import UNLISTED
from auditor.model.evidence import PRODUCTION_JOB, UNLISTED_JOBS
from tests.helpers.service_entries import REPOSITORY, collect, outcomes, questions
from tests.helpers.workflows import SERVER, call, job, step, write, write_file

SHIP = job(step("flyctl deploy --app shop", "FLY_API_TOKEN"), environment="web")
LISTED = ["main.yml/ship"]
SITE = step("aws s3 sync ./out s3://components", "AWS_SECRET_ACCESS_KEY")
PUSH = "docker login -u ci -p $REGISTRY_PASSWORD\ndocker build -t ghcr.io/my-org/shop:{0} .\ndocker push ghcr.io/my-org/shop:{0}"
ON_PROD = job(step("kubectl apply -n prod -f app.yaml", "KUBECONFIG"))
INHERIT = {"secrets": "inherit"}


def dispatch(options=""):
    return job(step(f"gh workflow run deploy.yml --repo acme/platform {options}", "GH_TOKEN"))


COUNTED = {
    "environment": (job(SITE, environment="production"), "production-word"),
    "environment of a listed job": (job(SITE, environment="Web"), "unlisted-environment"),
    "secret of a listed job": (job(step("flyctl deploy --app blog", "FLY_API_TOKEN")), "unlisted-credential"),
    "command of a listed job": (job(step("flyctl deploy --app shop", "OTHER_FLY_TOKEN")), "unlisted-same-command"),
    "production secret": (job(step("./deploy.sh", "PROD_SSH_KEY")), "listed-target"),
}
ASKED = {
    "namespace": (ON_PROD, "unlisted-production-word"),
    "argument": (job(step("vercel deploy --prod", "VERCEL_TOKEN")), "unlisted-production-word"),
    "unknown script": (job(step("./deploy.sh production", "SSH_KEY")), "unlisted-production-word"),
    "dispatch": (dispatch("-f environment=production"), "unlisted-production-word"),
    "same application": (job(step("flyctl deploy -a shop --now", "OTHER_FLY_TOKEN")), "unlisted-same-target"),
    "unread workflow": (call("deploy", **INHERIT), "unlisted-unknown-environment"),
    "computed environment": (job(SITE, environment="${{ vars.TARGET }}"), "unlisted-unknown-environment"),
}
PACKAGE = job(step("npm publish", "NPM_TOKEN"))
MAY_DEPLOY = {
    "deployment": job(SITE),
    "own environment": job(step("flyctl deploy --app blog", "FLY_API_TOKEN"), environment="blog"),
    "unknown script": job(step("./deploy.sh", "SSH_KEY")),
    "possible deployment": job(step("./run.sh", "SSH_KEY")),
    "dispatch": dispatch(),
}


@pytest.mark.parametrize(("other", "rule"), COUNTED.values(), ids=COUNTED)
def test_an_unlisted_job_with_access_to_production_counts(tmp_path, other, rule):
    write(tmp_path, {"ship": SHIP, "other": other})
    assert outcomes(collect(tmp_path, LISTED)) == {"ship": "listed-job", "other": rule}


def test_an_unlisted_job_with_a_declared_target_counts(tmp_path):
    write(tmp_path, {"ship": SHIP, "other": ON_PROD})
    evidence = collect(tmp_path, LISTED, scope={"production": {"namespaces": ["prod"], "excluded_jobs": ["*/other"]}})
    assert outcomes(evidence)["other"] == "listed-target"


def test_a_listed_job_for_any_environment_does_not_share_the_secrets_of_each(tmp_path):
    other = job(step("flyctl deploy --app tools", "FLY_API_TOKEN"), environment="tools")
    write(tmp_path, {"ship": SHIP | {"environment": "${{ vars.TARGET }}"}, "other": other})
    assert outcomes(collect(tmp_path, LISTED))["other"] == "unlisted"


def test_the_runner_of_a_listed_job_is_its_credential(tmp_path):
    start = job(step("docker compose up -d", ""), **SERVER)
    write(tmp_path, {"ship": start, "deploy": start})
    assert outcomes(collect(tmp_path, LISTED))["deploy"] == "unlisted-credential"


@pytest.mark.parametrize(("other", "rule"), ASKED.values(), ids=ASKED)
def test_both_answers_close_the_only_question(tmp_path, other, rule):
    write(tmp_path, {"ship": SHIP, "other": other})
    evidence, identity = collect(tmp_path, LISTED), f"{REPOSITORY}#main.yml/other"
    (question,) = questions(evidence, identity)
    assert (outcomes(evidence)["other"], evidence.job[identity].unlisted.rule) == ("question", rule)
    assert "excluded_jobs" in question.hint
    assert outcomes(collect(tmp_path, [*LISTED, "main.yml/other"]))["other"] == "listed-job"
    excluded = {"production": {"excluded_jobs": ["main.yml/other"]}}
    assert outcomes(collect(tmp_path, LISTED, scope=excluded))["other"] == "no"


def test_a_namespace_of_the_manifests_is_a_question_that_can_be_closed(tmp_path):
    write(tmp_path, {"ship": SHIP, "other": ON_PROD})
    write_file(tmp_path, "k8s/namespace.yaml", "apiVersion: v1\nkind: Namespace\nmetadata: {name: prod}\n")
    evidence = collect(tmp_path, LISTED)
    assert ("prod" in evidence.scope.production.namespaces, outcomes(evidence)["other"]) == (True, "question")


@pytest.mark.parametrize("other", MAY_DEPLOY.values(), ids=MAY_DEPLOY)
def test_any_other_job_that_may_deploy_is_a_question_until_it_is_excluded(tmp_path, other):
    write(tmp_path, {"other": other})
    evidence = collect(tmp_path, [])
    assert (outcomes(evidence), dict(evidence.service)) == ({"other": "unlisted"}, {})
    evidence = collect(tmp_path, [], scope={"production": {"excluded_jobs": ["main.yml/other"]}})
    assert not [gap for gap in evidence.gaps if gap.kind.startswith("service")]


def test_a_job_that_only_publishes_is_an_assumption(tmp_path):
    write(tmp_path, {"other": PACKAGE})
    evidence = collect(tmp_path, [])
    (assumption,) = [each for each in evidence.assumed if each.code == UNLISTED_JOBS]
    assert assumption.value == "`main.yml/other` (with NPM_TOKEN) does not change production"
    assert not [gap for gap in evidence.gaps if gap.kind.startswith("service")]


def test_one_question_lists_the_jobs_and_their_secrets(tmp_path):
    staging = job(step("flyctl deploy --app shop-staging", "STAGING_TOKEN"))
    push = job(step(PUSH.format("latest"), "REGISTRY_PASSWORD"), environment="cloud")
    write(tmp_path, {"site": job(SITE), "image": push, "staging": staging, "test": job(step("npm test", ""))})
    evidence = collect(tmp_path, [])
    (topic,) = [gap.topic for gap in evidence.gaps if gap.kind == "service"]
    assert topic.id == f"{REPOSITORY}#unlisted-jobs"
    assert topic.known == "main.yml/image REGISTRY_PASSWORD\nmain.yml/site AWS_SECRET_ACCESS_KEY"
    assert not [each for each in evidence.assumed if "main.yml" in each.what + each.value]
    assert "cloud" not in evidence.scope.production.environments


def test_the_assumption_omits_a_package_that_would_not_count(tmp_path):
    write(tmp_path, {"ship": SHIP, "package": PACKAGE})
    assert outcomes(collect(tmp_path, LISTED))["package"] == "no"


def test_each_row_for_unlisted_jobs_has_a_case():
    tested = {rule for _, rule in (*COUNTED.values(), *ASKED.values())} | {"unlisted-job"}
    assert {rule.name for rule in UNLISTED} <= tested


SILENT = {
    "no effect": job(step("echo done", "")),
    "only reads": job(step("kubectl get pods", "KUBECONFIG")),
    "unknown script": job(step("./go.sh", "")),
    "image": job(step(PUSH.format("$GITHUB_SHA"), "REGISTRY_PASSWORD")),
    "package": job(step("npm publish", "NPM_TOKEN")),
    "other stage": job(step("flyctl deploy --app shop-dev", "FLY_API_TOKEN")),
    "unread workflow": call("lint"),
    "dispatch": job(step("gh workflow run main.yml", "GH_TOKEN")),
}


@pytest.mark.parametrize("listed", SILENT.values(), ids=SILENT)
def test_a_listed_job_counts_whatever_its_steps_show(tmp_path, listed):
    write(tmp_path, {"ship": listed})
    evidence = collect(tmp_path, LISTED)
    assert (outcomes(evidence), evidence.service[REPOSITORY].bases) == (
        {"ship": "listed-job"},
        {"main.yml/ship": "declared"},
    )
    assert not [each for each in evidence.assumed if each.code in {PRODUCTION_JOB, UNLISTED_JOBS}]


def test_a_glob_does_not_turn_a_test_into_a_deployment(tmp_path):
    write(tmp_path, {"ship": SHIP, "test": job(step("npm test", ""))})
    assert outcomes(collect(tmp_path, ["main.yml/*"])) == {"ship": "listed-job", "test": "no"}


@pytest.mark.parametrize("pattern", ["main.yml/release", "main.yml/release/ship", "MY-ORG/Shop#main.yml/rel*"])
def test_a_caller_stands_for_the_jobs_that_may_deploy(tmp_path, pattern):
    jobs = {"ship": job(step("./run.sh", "SSH_KEY")), "notes": job(step("echo done", ""))}
    write(tmp_path, jobs, "workflow_call", "called")
    write(tmp_path, {"release": {"uses": "./.github/workflows/called.yml", **INHERIT}})
    assert outcomes(collect(tmp_path, [pattern])) == {"release/ship": "listed-job", "release/notes": "no"}


def test_a_job_of_an_unread_workflow_stands_for_its_caller(tmp_path):
    write(tmp_path, {"release": call("pipeline", **INHERIT)})
    assert outcomes(collect(tmp_path, ["main.yml/release/ship"])) == {"release": "listed-job"}


def test_an_entry_can_list_one_environment_of_a_job(tmp_path):
    matrix = {"strategy": {"matrix": {"stage": ["staging", "web"]}}, "environment": "${{ matrix.stage }}"}
    write(tmp_path, {"ship": SHIP | matrix})
    assert outcomes(collect(tmp_path, ["main.yml/ship (web)"])) == {"ship (staging)": "no", "ship (web)": "listed-job"}


def test_each_key_of_an_unknown_script_in_a_listed_job_is_a_production_credential(tmp_path):
    ship = job(step("./one.sh", "SHIP_TOKEN"), step("./two.sh", ""))
    write(tmp_path, {"ship": ship, "lint": job(step("npm run lint", "SHIP_TOKEN"))})
    (credential,) = collect(tmp_path, LISTED).job[f"{REPOSITORY}#main.yml/lint"].production_credentials
    assert (credential.name, credential.same) == ("SHIP_TOKEN", True)


PIPELINE = """\
name: release
stages: [approve, run]
jobs:
  approve: {stage: approve, approval: {required: 2}}
  ship: {stage: run, image: alpine, script: ["echo done"]}
  site: {stage: run, image: alpine, secrets: [SSH_KEY], script: ["./publish.sh"]}
  apply: {stage: run, image: alpine, secrets: [KUBECONFIG], script: ["kubectl apply -n prod -f app.yaml"]}
  migrate: {stage: run, image: alpine, secrets: [PROD_KUBECONFIG], script: ["kubectl apply -f job.yaml"]}
"""


def test_an_entry_applies_to_gocdnext(tmp_path):
    write_file(tmp_path, ".gocdnext/release.yaml", PIPELINE)
    assert outcomes(collect(tmp_path, ["release/ship"])) == {
        "approve": "no",
        "ship": "listed-job",
        "site": "unlisted",
        "apply": "question",
        "migrate": "listed-target",
    }


def test_documentation_with_the_key_of_a_listed_job_is_a_question_until_it_is_excluded(tmp_path):
    write(tmp_path, {"ship": SHIP, "docs": job(step("flyctl deploy --app manual", "FLY_API_TOKEN"))})
    assert outcomes(collect(tmp_path, LISTED))["docs"] == "question"
    assert outcomes(collect(tmp_path, LISTED, scope={"production": {"excluded_jobs": ["*/docs"]}}))["docs"] == "no"


def test_documentation_in_a_listed_call_is_a_question(tmp_path):
    jobs = {"ship": SHIP, "docs": job(step("flyctl deploy --app manual", "MANUAL_TOKEN"))}
    write(tmp_path, jobs, {"workflow_call": {}}, "steps")
    write(tmp_path, {"release": {"uses": "./.github/workflows/steps.yml", **INHERIT}})
    found = outcomes(collect(tmp_path, ["main.yml/release"]))
    assert (found["release/ship"], found["release/docs"]) == ("listed-job", "question")
