"""Hooks, Jobs and init containers are migration steps, whatever applies them."""

import json
import shutil

import msgspec
import pytest

from auditor.analysis.kubernetes.container_migrations import find_migrations
from auditor.readers.text.yaml import parse
from tests import auditing, real
from tests.analysis.readiness.teams import Team, find_row

FORWARD, ORDER = "migrations.forward_only", "migrations.before_deploy"
ARGO, WAVE, HELM = "argocd.argoproj.io/hook", "argocd.argoproj.io/sync-wave", "helm.sh/hook"
IMAGE = "ghcr.io/my-org/shop:1.0"
URL = "https://github.com/my-org/deploy.git"


def workload(kind, name, annotations=None, **pod):
    return {
        "apiVersion": "batch/v1" if kind == "Job" else "apps/v1",
        "kind": kind,
        "metadata": {"name": name, "namespace": "prod", "annotations": annotations or {}},
        "spec": {"template": {"spec": {"containers": [{"name": "app", "image": IMAGE}], **pod}}},
    }


def shell(script, image=IMAGE):
    return {"name": "run", "image": image, "command": ["sh", "-c", script]}


def job(annotations=None, script="goose up", image=IMAGE):
    return workload("Job", "migrate", annotations, containers=[shell(script, image)])


def application(path):
    source = {"repoURL": URL, "targetRevision": "main", "path": path}
    spec = {"source": source, "destination": {"server": "https://kubernetes.default.svc", "namespace": "prod"}}
    return {"apiVersion": "argoproj.io/v1alpha1", "kind": "Application", "metadata": {"name": path}, "spec": spec}


def flux(group, kind, name, **spec):
    metadata = {"name": name, "namespace": "flux-system"}
    return {"apiVersion": f"{group}.toolkit.fluxcd.io/v1", "kind": kind, "metadata": metadata, "spec": spec}


SOURCE = {"kind": "GitRepository", "name": "deploy"}
REPOSITORY = flux("source", "GitRepository", "deploy", url=URL, ref={"branch": "main"})
SHOP = workload("Deployment", "shop")


def kustomization(path, **spec):
    return flux("kustomize", "Kustomization", path, path=f"./{path}", sourceRef=SOURCE, **spec)


RELEASE = flux(
    "helm", "HelmRelease", "shop", targetNamespace="prod", chart={"spec": {"chart": "./shop", "sourceRef": SOURCE}}
)
SYNCS = {
    "argo": [application("shop")],
    "argo chart": [application("shop")],
    "flux": [REPOSITORY, kustomization("shop")],
    "flux chart": [REPOSITORY, RELEASE, kustomization("sync")],
    "unknown chart": [],
    "job chart": [],
}
WORKFLOW = """\
on: {push: {branches: [main]}}
jobs:
  deploy:
    runs-on: ubuntu-24.04
    environment: production
    steps: [{uses: actions/checkout@v4}, {run: helm upgrade --install shop ./shop -n prod}]
"""


def write(folder, path, *objects):
    file = folder / "my-org/deploy" / path
    file.parent.mkdir(parents=True, exist_ok=True)
    texts = (each if isinstance(each, str) else msgspec.yaml.encode(each).decode() for each in objects)
    file.write_text("---\n".join(texts))


def lay(folder, form, *objects):
    sources = {"repository": {"path": "my-org/*"}, "kubernetes": {"manifests": ["my-org/deploy/"]}}
    write(folder, "sync/sync.yaml", *SYNCS[form])
    write(folder, f"shop/{'templates/' * ('chart' in form)}all.yaml", *objects)
    if "chart" in form:
        real.needs_helm()
        write(folder, "shop/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n")
        sources["helm"] = {"charts": [{"path": "my-org/deploy/shop", "namespace": "prod"}]}
    if form == "job chart":
        write(folder, ".github/workflows/deploy.yml", WORKFLOW)
        sources["github_actions"] = {"path": "my-org/*/.github/workflows"}
    scope = {"production": {"namespaces": ["prod"], "images": ["ghcr.io/my-org/*"]}}
    (folder / "auditor.yaml").write_text(json.dumps({"organization": "my-org", "scope": scope, "sources": sources}))
    return folder


def status(folder, control):
    return " ".join(sorted({result.status for result in auditing.audit_control(folder, control)}))


def forms(*names):
    return [pytest.param(name, marks=[pytest.mark.helm] * ("chart" in name)) for name in names]


ORDERS = [  # under Argo CD, under Helm
    ({ARGO: "PreSync"}, "pass", "fail"),
    ({ARGO: "PostSync"}, "fail", "fail"),
    ({ARGO: "Presync"}, "fail", "fail"),
    ({ARGO: "SyncFail"}, "fail", "fail"),
    ({ARGO: "Skip"}, "not_applicable", "fail"),
    ({ARGO: "Sync", WAVE: "-1"}, "pass", "fail"),
    ({WAVE: "1"}, "fail", "fail"),
    ({}, "fail", "fail"),
    ({HELM: "post-install, pre-upgrade"}, "pass", "pass"),
    ({HELM: "pre-install"}, "pass", "fail"),
    ({HELM: "post-upgrade", "helm.sh/hook-weight": "-5"}, "fail", "fail"),
    ({HELM: "pre-upgrade", ARGO: "PostSync"}, "fail", "pass"),
]


@pytest.mark.parametrize("form", forms("argo", "argo chart", "flux chart", "job chart"))
@pytest.mark.parametrize(("annotations", "argo", "helm"), ORDERS)
def test_order_follows_the_tool_that_applies_the_job(tmp_path, form, annotations, argo, helm):
    assert status(lay(tmp_path, form, SHOP, job(annotations)), ORDER) == (argo if "argo" in form else helm)


@pytest.mark.helm
@pytest.mark.parametrize(("hook", "expected"), [({ARGO: "PreSync"}, "unknown"), ({HELM: "pre-upgrade"}, "pass")])
def test_unknown_tool_matters_only_if_the_tools_disagree(tmp_path, hook, expected):
    assert status(lay(tmp_path, "unknown chart", SHOP, job(hook)), ORDER) == expected


def test_waves_are_compared_with_the_workload(tmp_path):
    objects = workload("Deployment", "shop", {WAVE: "2"}), job({ARGO: "Sync", WAVE: "1"})
    assert status(lay(tmp_path, "argo", *objects), ORDER) == "pass"


@pytest.mark.parametrize("annotations", [{ARGO: "PreSync"}, {HELM: "pre-upgrade"}])
def test_flux_ignores_hooks_in_manifests(tmp_path, annotations):
    (result,) = auditing.audit_control(lay(tmp_path, "flux", SHOP, job(annotations)), ORDER)
    assert "dependsOn" in result.findings[0].fix


@pytest.mark.parametrize(
    ("first", "needs", "expected"),
    [
        ({"wait": True}, [{"name": "db"}], "pass"),
        ({"healthChecks": [{"kind": "Job", "name": "migrate"}]}, [{"name": "db"}], "pass"),
        ({}, [{"name": "db"}], "fail"),
        ({"wait": True}, [], "fail"),
    ],
)
def test_flux_must_wait_for_the_kustomization_of_the_job(tmp_path, first, needs, expected):
    write(lay(tmp_path, "flux", SHOP), "db/job.yaml", job())
    write(
        tmp_path,
        "sync/sync.yaml",
        REPOSITORY,
        kustomization("db", force=True, **first),
        kustomization("shop", dependsOn=needs),
    )
    assert status(tmp_path, ORDER) == expected


def test_order_of_two_applications_is_unknown(tmp_path):
    write(lay(tmp_path, "argo", SHOP), "db/job.yaml", job({ARGO: "PreSync"}))
    write(tmp_path, "sync/sync.yaml", application("db"), application("shop"))
    assert status(tmp_path, ORDER) == "unknown"


@pytest.mark.parametrize(
    ("generator", "name", "path"),
    [
        ({"list": {"elements": [{"app": "db"}, {"app": "shop"}]}}, "{{app}}", "{{app}}"),
        ({"list": {"elements": [{"app": "db"}, {"app": "shop"}]}}, "{{app}}-{{unknown}}", "{{app}}"),
        ({"git": {"repoURL": URL, "directories": [{"path": "db"}, {"path": "shop"}]}}, "{{path.basename}}", "{{path}}"),
    ],
)
def test_each_generated_application_has_its_own_order(tmp_path, generator, name, path):
    write(lay(tmp_path, "argo", SHOP), "db/job.yaml", job({ARGO: "PreSync"}))
    spec = {"generators": [generator], "template": {"metadata": {"name": name}, "spec": application(path)["spec"]}}
    write(tmp_path, "sync/sync.yaml", application("all") | {"kind": "ApplicationSet", "spec": spec})
    assert status(tmp_path, ORDER) == "unknown"


def moved(obj, namespace):
    return obj | {"metadata": obj["metadata"] | {"namespace": namespace}}


WAITING, SECOND = kustomization("db", wait=True, force=True), kustomization("shop", dependsOn=[{"name": "db"}])


@pytest.mark.parametrize(
    ("near", "far", "expected"),
    [
        ([kustomization("db"), SECOND], [WAITING], "fail"),
        ([WAITING, SECOND], [kustomization("db", force=True)], "pass"),
        ([SECOND], [WAITING, kustomization("db")], "fail"),
        ([moved(WAITING, "other"), SECOND], [], "fail"),
        (
            [moved(WAITING, "other"), kustomization("shop", dependsOn=[{"name": "db", "namespace": "other"}])],
            [],
            "pass",
        ),
        (
            [
                WAITING,
                kustomization("mid", dependsOn=[{"name": "db"}]),
                kustomization("shop", dependsOn=[{"name": "mid"}]),
            ],
            [],
            "pass",
        ),
        ([kustomization("db", wait=True, dependsOn=[{"name": "shop"}]), SECOND], [], "fail"),
    ],
)
def test_a_dependency_is_the_kustomization_of_the_same_cluster_and_namespace(tmp_path, near, far, expected):
    write(lay(tmp_path, "flux", SHOP), "db/job.yaml", job())
    write(tmp_path, "sync/sync.yaml", REPOSITORY, *near)
    for number, obj in enumerate(far):
        write(tmp_path, f"other/sync-{number}.yaml", obj)
    assert status(tmp_path, ORDER) == expected


def test_init_container_may_wait_for_a_plain_job(tmp_path):
    waiting = workload(
        "Deployment", "shop", initContainers=[shell("kubectl wait --for=condition=complete job/migrate")]
    )
    assert status(lay(tmp_path, "argo", waiting, job()), ORDER) == "unknown"


@pytest.mark.helm
def test_job_for_the_first_installation_can_have_one_for_upgrades(tmp_path):
    first = workload("Job", "setup", {HELM: "post-install"}, containers=[shell("goose up")])
    assert status(lay(tmp_path, "job chart", SHOP, first, job({HELM: "pre-upgrade"})), ORDER) == "pass"


@pytest.mark.helm
@pytest.mark.parametrize(
    ("shop", "script"),
    [(SHOP, "psql -f seed.sql"), (workload("Deployment", "shop", initContainers=[shell("goose up")]), "goose up")],
)
def test_a_seed_need_not_run_for_upgrades(tmp_path, shop, script):
    seed = workload("Job", "seed", {HELM: "post-install"}, containers=[shell(script)])
    assert status(lay(tmp_path, "flux chart", shop, seed), ORDER) == "pass"


@pytest.mark.helm
@pytest.mark.parametrize(("hooks", "expected"), [([job({HELM: "pre-upgrade"})], "not_applicable"), ([], "unknown")])
def test_hook_of_an_installed_chart_needs_no_gate_of_its_own(tmp_path, hooks, expected):
    write(lay(tmp_path, "job chart", SHOP, *hooks), "migrations/001.sql", "-- +goose Up\nCREATE TABLE a (id int);\n")
    assert status(tmp_path, "migrations.destructive_gate") == expected


@pytest.mark.parametrize("form", forms("argo", "argo chart"))
@pytest.mark.parametrize("is_init", [False, True])
@pytest.mark.parametrize(
    ("script", "forward", "order"),
    [
        ("goose up", "pass", "pass"),
        ("goose reset && goose up", "fail", "pass"),
        ("goose up || true", "pass", "fail"),
        ("goose up; echo done", "pass", "fail"),
        ("npm run migrate", "unknown", "pass"),
        ("/app/server migrate down", "unknown", "pass"),
        ("createdb shop; goose reset && goose up", "fail", "pass"),
    ],
)
def test_commands_of_hooks_and_init_containers(tmp_path, form, is_init, script, forward, order):
    with_init = workload("Deployment", "shop", initContainers=[shell(script)])
    lay(tmp_path, form, *([with_init] if is_init else [SHOP, job({ARGO: "PreSync"}, script)]))
    assert (status(tmp_path, FORWARD), status(tmp_path, ORDER)) == (forward, order)


@pytest.mark.parametrize("form", forms("argo", "argo chart"))
def test_finding_is_at_the_line_to_change(tmp_path, form):
    lay(tmp_path, form, SHOP, job({ARGO: "PostSync"}))
    (result,) = auditing.audit_control(tmp_path, ORDER)
    lines = next(tmp_path.rglob("all.yaml")).read_text().splitlines()
    assert lines[result.findings[0].at.line - 1].strip() == f"{ARGO}: PostSync"


@pytest.mark.parametrize("form", forms("argo", "argo chart"))
def test_unread_hook_is_unknown(tmp_path, form):
    lay(tmp_path, form, SHOP, job({ARGO: "PreSync"}), "broken: [{{ fail }\n")
    assert status(tmp_path, FORWARD) == "unknown"


@pytest.mark.parametrize(
    ("operation", "expected"),
    [({"op": "replace", "value": "goose reset"}, "fail"), ({"op": "unknown"}, "unknown")],
)
def test_patch_of_the_command_counts(tmp_path, operation, expected):
    patch = json.dumps([operation | {"path": "/spec/template/spec/containers/0/command/2"}])
    changes = {"resources": ["all.yaml"], "patches": [{"target": {"kind": "Job"}, "patch": patch}]}
    write(lay(tmp_path, "argo", SHOP, job({ARGO: "PreSync"})), "shop/kustomization.yaml", changes)
    assert status(tmp_path, FORWARD) == expected


@pytest.mark.parametrize(("name", "expected"), [("shop-migrate", "fail"), ("shop-migrate-images", "not_applicable")])
def test_name_of_a_job_shows_a_migration_after_the_name_of_its_service(tmp_path, name, expected):
    assert status(lay(tmp_path, "argo", SHOP, workload("Job", name, {ARGO: "PostSync"})), ORDER) == expected


@pytest.mark.parametrize(
    ("script", "suspend", "expected"),
    [("goose up", False, "fail"), ("goose up", True, "not_applicable"), ("npm run migrate", False, "not_applicable")],
)
def test_only_a_scheduled_migration_of_the_schema_is_too_late(tmp_path, script, suspend, expected):
    spec = {"schedule": "@daily", "suspend": suspend, "jobTemplate": {"spec": job(script=script)["spec"]}}
    assert status(lay(tmp_path, "argo", SHOP, job() | {"kind": "CronJob", "spec": spec}), ORDER) == expected


def test_third_party_software_keeps_its_own_order(tmp_path):
    wiki = workload("Deployment", "wiki", containers=[{"name": "wiki", "image": "quay.io/wiki/wiki:3"}])
    lay(tmp_path, "argo", SHOP, wiki, job({ARGO: "PostSync"}, image="quay.io/wiki/wiki:3"))
    assert status(tmp_path, ORDER) == "not_applicable"


@pytest.mark.parametrize(
    ("container", "expected"),
    [
        ({"image": "flyway/flyway:10", "args": ["-url=jdbc:x", "clean"]}, ["clean"]),
        ({"image": "migrate/migrate", "args": ["-path", "/m", "-database", "$(URL)", "down"]}, ["down"]),
        ({"command": ["goose", "$(VERB)"], "env": [{"name": "VERB", "value": "down"}]}, ["down"]),
        ({"command": ["sh", "-c", "goose $VERB"], "env": [{"name": "VERB", "value": "down"}]}, ["down"]),
        ({"command": ["goose", "postgres", "$(URL)", "$(VERB)"]}, [None]),
        ({"command": ["psql", "-c", "DROP SCHEMA public CASCADE"]}, [None]),
        ({"command": ["sh", "-c", "goose 'up"]}, [None]),
        ({"command": ["/app/server", "setup"]}, [None]),
        ({}, [None]),
        ({"command": ["goose", "status"]}, []),
    ],
)
def test_subcommands_of_a_container(container, expected):
    found = find_migrations(parse(json.dumps(container))[0], ["db-migrate"], is_own=True, is_job=True)
    assert [None if each.unread else each.command for each in found] == expected


def lay_team(tmp_path, image, verb):
    team = Team(tmp_path)
    team.add_service("pay")
    sync = application("shop")
    sync["spec"]["source"]["repoURL"] = "https://github.com/my-org/gitops.git"
    team.edit("auditor.yaml", "cluster/]", "cluster/, my-org/gitops/shop/]")
    team.write("my-org/gitops/cluster/sync.yaml", json.dumps(sync))
    team.write("my-org/gitops/shop/job.yaml", json.dumps(job({ARGO: "PreSync"}, f"goose {verb}", image)))
    (tmp_path / "my-org/gitops/cluster/shop.yaml").rename(tmp_path / "my-org/gitops/shop/shop.yaml")
    return team


def list_marks(folder, *names):
    report = auditing.audit(folder)
    return [find_row(report, f"my-org/{name}").prerequisites["migrations"].mark for name in names]


@pytest.mark.parametrize("image", [IMAGE, "ghcr.io/kukymbr/goose-docker:3"])
@pytest.mark.parametrize(("verb", "mark"), [("up", "pass"), ("reset", "fail")])
def test_hook_in_another_repository_belongs_to_its_service(tmp_path, image, verb, mark):
    lay_team(tmp_path, image, verb)
    assert list_marks(tmp_path, "shop", "gitops", "pay") == [mark, mark, "pass"]


@pytest.mark.parametrize(("image", "marks"), [(IMAGE, ["unknown", "pass"]), ("quay.io/wiki/wiki:3", ["pass", "pass"])])
def test_unread_chart_hides_only_the_hooks_of_the_images_in_its_values(tmp_path, image, marks):
    team, sync = lay_team(tmp_path, IMAGE, "up"), application("worker")
    source = {"repoURL": "https://charts.example.com", "chart": "webapp", "targetRevision": "2.0.0"}
    sync["spec"]["source"] = source | {"helm": {"valuesObject": {"image": image}}}
    team.write("my-org/gitops/cluster/worker.yaml", json.dumps(sync))
    assert list_marks(tmp_path, "shop", "pay") == marks
    questions = [each for each in auditing.audit(tmp_path).questions if each.id.endswith("#chart/webapp")]
    assert len(questions) == marks.count("unknown")


def test_deployment_repository_needs_the_migration_files_of_its_hook(tmp_path):
    lay_team(tmp_path, IMAGE, "up")
    shutil.rmtree(tmp_path / "my-org/shop")
    assert list_marks(tmp_path, "gitops", "pay") == ["unknown", "pass"]


def test_an_unsafe_migration_in_a_container_takes_away_the_mark(tmp_path):
    Team(tmp_path)
    evidence = auditing.collect(tmp_path)
    workloads = {
        identity: msgspec.structs.replace(
            fact, containers=[msgspec.structs.replace(each, unsafe_migration="goose down") for each in fact.containers]
        )
        for identity, fact in evidence.workload.items()
    }
    report = auditing.judge(msgspec.structs.replace(evidence, workload=workloads))
    assert find_row(report).prerequisites["migrations"].mark == "partial"


OPTIONS = "argocd.argoproj.io/sync-options"


def named(obj, name):
    return obj | {"metadata": obj["metadata"] | {"name": name}}


@pytest.mark.parametrize(
    ("migration", "expected"),
    [
        (job({WAVE: "-1"}), "fail"),
        (job({WAVE: "-1", OPTIONS: "Replace=true"}), "fail"),
        (job({WAVE: "-1", OPTIONS: "Force=true, Replace=true"}), "pass"),
        (job({WAVE: "-1"}) | {"spec": job()["spec"] | {"ttlSecondsAfterFinished": 60}}, "pass"),
        (named(job({WAVE: "-1"}), "migrate-1-0"), "pass"),
        (named(job({WAVE: "-1"}), "migrate-42"), "unknown"),
        (job({ARGO: "PreSync", f"{ARGO}-delete-policy": "HookFailed"}), "fail"),
        (job({ARGO: "PreSync", f"{ARGO}-delete-policy": "HookFailed,BeforeHookCreation"}), "pass"),
    ],
)
def test_argo_cd_must_create_the_job_again_for_each_release(tmp_path, migration, expected):
    assert status(lay(tmp_path, "argo", SHOP, migration), ORDER) == expected


@pytest.mark.parametrize(
    ("annotations", "fixes"),
    [
        ({}, ["Set `force: true` in the Flux Kustomization that applies the Job."]),
        ({"kustomize.toolkit.fluxcd.io/force": "Enabled"}, []),
    ],
)
def test_flux_must_create_the_job_again_for_each_release(tmp_path, annotations, fixes):
    write(lay(tmp_path, "flux", SHOP), "db/job.yaml", job(annotations))
    write(tmp_path, "sync/sync.yaml", REPOSITORY, kustomization("db", wait=True), SECOND)
    (result,) = auditing.audit_control(tmp_path, ORDER)
    assert [finding.fix for finding in result.findings] == fixes


@pytest.mark.helm
@pytest.mark.parametrize(("part", "expected"), [("upgrade", "fail"), ("rollback", "pass")])
def test_a_helm_release_must_run_the_hooks_of_an_upgrade(tmp_path, part, expected):
    lay(tmp_path, "flux chart", SHOP, job({HELM: "pre-upgrade"}))
    release = RELEASE | {"spec": RELEASE["spec"] | {part: {"disableHooks": True}}}
    write(tmp_path, "sync/sync.yaml", REPOSITORY, release, kustomization("sync"))
    assert status(tmp_path, ORDER) == expected


@pytest.mark.helm
def test_a_job_must_run_the_hooks_of_an_upgrade(tmp_path):
    lay(tmp_path, "job chart", SHOP, job({HELM: "pre-upgrade"}))
    write(tmp_path, ".github/workflows/deploy.yml", WORKFLOW.replace("-n prod", "-n prod --no-hooks"))
    (result,) = auditing.audit_control(tmp_path, ORDER)
    assert [finding.fix for finding in result.findings] == ["Remove `--no-hooks`."]


@pytest.mark.parametrize("form", forms("argo", "argo chart"))
@pytest.mark.parametrize(
    ("container", "expected"),
    [
        (shell("sleep 20; kubectl argo rollouts promote shop --full"), "fail"),
        (shell('kubectl argo rollouts promote "$NAME" -n "$NAMESPACE" --full'), "fail"),
        (
            {"name": "run", "image": "quay.io/argoproj/kubectl-argo-rollouts", "args": ["promote", "shop", "--full"]},
            "fail",
        ),
        (shell("kubectl argo rollouts promote shop"), "pass"),
        (shell("kubectl argo rollouts promote mail --full"), "pass"),
        (shell("kubectl argo rollouts promote shop -n staging --full"), "pass"),
    ],
)
def test_a_hook_must_not_skip_the_steps_of_a_rollout(tmp_path, form, container, expected):
    labels = {"app": "shop"}
    spec = {
        "selector": {"matchLabels": labels},
        "template": SHOP["spec"]["template"] | {"metadata": {"labels": labels}},
        "strategy": {"canary": {"steps": [{"setWeight": 10}, {"pause": {"duration": "5m"}}]}},
    }
    rollout = SHOP | {"apiVersion": "argoproj.io/v1alpha1", "kind": "Rollout", "spec": spec}
    hook = workload("Job", "promote", {ARGO: "Sync"}, containers=[container])
    assert status(lay(tmp_path, form, rollout, hook), "rollouts.canary_steps") == expected


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("node ace migration:run --force", "pass"),
        ("node ace migration:rollback --force", "fail"),
        ("npx payload migrate", "pass"),
        ("npx payload migrate:down", "fail"),
        ("kysely migrate latest", "pass"),
        ("kysely migrate down", "fail"),
    ],
)
def test_lucid_payload_and_kysely_must_migrate_forward(tmp_path, script, expected):
    assert status(lay(tmp_path, "argo", SHOP, job({ARGO: "PreSync"}, script)), FORWARD) == expected


def test_node_returns_the_exit_code_of_lucid(tmp_path):
    assert status(lay(tmp_path, "argo", SHOP, job({ARGO: "PreSync"}, "node ace migration:run")), ORDER) == "pass"


@pytest.mark.parametrize(("form", "expected"), [("argo", "not_applicable"), ("flux", "unknown")])
def test_only_argo_cd_skips_a_migration_in_a_lifecycle_hook(tmp_path, form, expected):
    container = {"name": "run", "image": IMAGE, "lifecycle": {"postStart": {"exec": {"command": ["./migrate"]}}}}
    skipped = workload("Deployment", "worker", {ARGO: "Skip"}, containers=[container])
    assert status(lay(tmp_path, form, SHOP, skipped), FORWARD) == expected
