"""Usual forms of workflows that must cause no false alarm, each beside a similar form that must still be reported."""

import pytest

from auditor.discovery import unsupported_ci
from tests.helpers.handovers import PIPELINE, Audit

SERVICE = "my-org/pay"
CHECKOUT = "{uses: actions/checkout@v7}"
PUSH = "{uses: docker/build-push-action@v7, with: {push: true, tags: 'ghcr.io/my-org/pay:${{ github.ref_name }}'}}"
DEPLOY = "{run: kubectl -n prod set image deployment/pay pay=ghcr.io/my-org/pay:1}"
RELEASE = "{release: {types: [published]}}"


def workflow(on, *steps, **keys):
    lines = "".join(f"    {key}: {value}\n" for key, value in keys.items())
    return f"on: {on}\njobs:\n  deploy:\n    runs-on: ubuntu-latest\n{lines}    steps: [{', '.join(steps)}]\n"


@pytest.mark.parametrize(
    ("checkout", "command", "status"),
    [
        ("", "uv run nox -s lint test-all", "pass"),
        ("", "uv run nox -s lint docs", "fail"),
        ("", "uv run nox -s lint -- tests", "fail"),
        ("repository: '${{ github.repository }}'", "mvn verify", "pass"),
        ("repository: my-org/other", "mvn verify", "fail"),
        ("repository: '${{ vars.CODE || github.repository }}'", "mvn verify", "fail"),
    ],
)
def test_a_release_must_test_its_own_commit(tmp_path, checkout, command, status):
    steps = f"{{uses: actions/checkout@v7, with: {{{checkout}}}}}", f"{{run: {command}}}", PUSH
    assert Audit(tmp_path, workflow(RELEASE, *steps)).status("pipelines.main_green_before_tag", PIPELINE) == status


@pytest.mark.parametrize(
    ("declared", "environment", "is_production"),
    [("production", "Production", True), ("Blue", "blue", True), ("eu-*", "EU-West", True), ("blue", "Staging", False)],
)
def test_the_case_of_a_declared_environment_does_not_matter(tmp_path, declared, environment, is_production):
    deploy = workflow("{push: {branches: [main]}}", "{run: flyctl deploy}", environment=environment)
    service = Audit(tmp_path, deploy, production={"environments": [declared]}).report.services.get(SERVICE)
    assert (service is not None and service.bases == {"deploy.yml/deploy": "named"}) == is_production


@pytest.mark.parametrize(
    ("condition", "branches"),
    [
        ("github.ref == 'refs/heads/live'", ["live"]),
        ("success() && (github.ref_name == 'live' || 'refs/heads/main' == github.ref)", ["live", "main"]),
        ("github.ref == 'refs/heads/live' || startsWith(github.ref, 'refs/heads/fix')", []),
        ("github.ref != 'refs/heads/live'", []),
    ],
)
def test_a_condition_selects_branches_only_if_it_allows_no_others(collect_jobs, condition, branches):
    jobs = collect_jobs(workflow("{push: {branches: ['**']}}", DEPLOY, **{"if": condition}))
    assert [job.selected_branches or [] for job in jobs] == [branches]


def test_the_path_of_a_job_starts_at_the_branch_of_its_condition(tmp_path):
    deploy = workflow("push", DEPLOY, environment="production", **{"if": "github.ref == 'refs/heads/live'"})
    paths = Audit(tmp_path, deploy).report.services[SERVICE].paths
    assert any("`live`" in step.text for path in paths if path.trigger == "on a push" for step in path.steps)


@pytest.mark.parametrize(
    ("action", "rule", "is_reported"),
    [
        ("./push", ",enable={{is_default_branch}}", False),
        ("my-org/pay/push@main", ",enable={{is_default_branch}}", False),
        ("./push", "", True),
    ],
)
def test_the_tags_of_a_composite_action_depend_on_the_event(tmp_path, action, rule, is_reported):
    definition = f"""\
        runs:
          using: composite
          steps:
            - id: meta
              uses: docker/metadata-action@v5
              with: {{images: ghcr.io/my-org/pay, tags: "type=ref,event=pr\\ntype=raw,value=latest{rule}"}}
            - {{uses: docker/build-push-action@v7, with: {{push: true, tags: "${{{{ steps.meta.outputs.tags }}}}"}}}}
        """
    build = workflow("{push: {branches: [main]}, pull_request: {}}", CHECKOUT, f"{{uses: {action}}}")
    results = Audit(tmp_path, build, {"pay/push/action.yml": definition}).report.results
    messages = [each.message for it in results if it.control == "pipelines.pr_never_publishes" for each in it.findings]
    assert any("a pull request tag" in message for message in messages)
    assert any(":latest" in message for message in messages) == is_reported


MANIFESTS = {
    "gitops/app.yaml": """\
        apiVersion: argoproj.io/v1alpha1
        kind: Application
        metadata: {name: pay, namespace: argocd}
        spec:
          source: {repoURL: "https://github.com/my-org/gitops.git", path: prod, targetRevision: main}
          destination: {server: "https://kubernetes.default.svc", namespace: prod}
          syncPolicy: {automated: {}}
        """,
    "gitops/prod/pay.yaml": """\
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: pay, namespace: prod}
        spec: {template: {spec: {containers: [{name: pay, image: "ghcr.io/my-org/pay:1.4.0"}]}}}
        """,
}


@pytest.mark.parametrize(
    ("image", "environment", "counts"), [("pay", "pypi", False), ("pay", "production", True), ("other", "pypi", True)]
)
def test_a_package_beside_a_synced_image_is_no_deployment(tmp_path, image, environment, counts):
    release = workflow(RELEASE, CHECKOUT, PUSH.replace("my-org/pay", f"my-org/{image}"))
    release += f"  client: {{runs-on: ubuntu-latest, environment: {environment}, steps: [{{run: uv publish}}]}}\n"
    sources = {"repository": {"path": "my-org/*"}, "kubernetes": {"manifests": ["my-org/gitops/"]}}
    production = {"namespaces": ["prod"], "images": ["ghcr.io/my-org/*"]}
    service = Audit(tmp_path, release, MANIFESTS, sources=sources, production=production).report.services[SERVICE]
    assert ("deploy.yml/client" in (service.bases or {})) == counts


@pytest.mark.parametrize(("namespace", "is_kept"), [("${{ inputs.target }}", False), ("prod", True)])
def test_a_shared_workflow_that_nothing_calls_is_no_service(tmp_path, namespace, is_kept):
    on = "{workflow_call: {inputs: {target: {type: string}}}}"
    environment = "${{ inputs.target }}"
    files = {
        f"ci/.github/workflows/{name}.yml": workflow(
            on, f"{{run: 'kubectl -n {target} apply -k k8s'}}", environment=environment
        )
        for name, target in (("new", "${{ inputs.target }}"), ("old", namespace))
    }
    caller = "on: push\njobs: {deploy: {uses: my-org/ci/.github/workflows/new.yml@main, with: {target: prod}}}\n"
    audit = Audit(tmp_path, caller, files)
    assert set(audit.report.services) == ({SERVICE, "my-org/ci"} if is_kept else {SERVICE})
    assumed = {each.what: each.describe() for each in audit.evidence.assumed if "my-org/ci" in each.what}
    assert (assumed == {"reusable workflows of my-org/ci that nothing calls": "old.yml"}) != is_kept


@pytest.mark.parametrize(
    ("paths", "status"),
    [
        (["build/action.yml", "build/run.sh", "README.md", ".gitignore"], "absent"),
        (["action.yml", "run.sh"], "absent"),
        (["build/action.yml", "main.go"], "fail"),
        (["action.yml", "src/main.go"], "fail"),
        ([".github/actions/build/action.yml"], "fail"),
    ],
)
def test_a_repository_with_only_actions_needs_no_pipelines(tmp_path, paths, status):
    files = {f"tools/{path}": "name: build\n" for path in paths}
    sources = {"repository": [{"path": "my-org/pay"}, {"path": "my-org/tools"}]}
    audit = Audit(tmp_path, workflow("pull_request", CHECKOUT), files, sources=sources)
    assert audit.status("pipelines.roles", "my-org/tools") == status


@pytest.mark.parametrize(("path", "is_used"), [("apps/api/cloudbuild.yaml", True), ("examples/cloudbuild.yaml", False)])
def test_cloud_build_can_run_the_tests_from_any_folder(tmp_path, path, is_used):
    sources = {"repository": {"path": "my-org/pay"}}
    audit = Audit(tmp_path, workflow("pull_request", CHECKOUT), {f"pay/{path}": "steps: []\n"}, sources=sources)
    assert audit.status("pipelines.roles", SERVICE) == ("unknown" if is_used else "fail")
    assert ("Google Cloud Build" in unsupported_ci.find(tmp_path / "my-org/pay")) == is_used
