"""Workflows and actions of other repositories: from checkouts, from GitHub, or as auditor.yaml declares them."""

import pytest

from auditor.collect import parallel
from auditor.errors import ConfigurationError
from tests import auditing
from tests.collectors.github_actions.calls.organization import (  # noqa: F401 (fixtures)
    ACTION,
    GATED,
    JOB,
    SHARED,
    UNGATED,
    WORKFLOW,
    calling,
    file_requests,
    github,
    organization,
    targets,
    using,
)
from tests.servers.github import history

# ruff: noqa: F811


def location(evidence, at):
    return f"{evidence.sources[at.source].uri}:{at.line}"


def gap(evidence, kind="job.releases", path=JOB):
    (found,) = (gap for gap in evidence.gaps if (gap.kind, gap.path) == (kind, path))
    return found


def advice(evidence):
    """Return the text of the assumption that an unknown action or command deploys."""
    return " ".join(each.describe() for each in evidence.assumed if each.what.startswith("deployment in my-org/web#"))


def test_a_called_workflow_is_evaluated_with_its_caller(organization):
    """The job has the inputs and secrets of the caller, and the location of the shared file."""
    organization.commit("ci", SHARED)
    evidence = organization.collect(calling(f"my-org/ci/{WORKFLOW}@main"))
    job = evidence.job[f"{JOB}/apply"]
    assert [(touch.namespace, touch.environment, touch.credential) for touch in job.touches] == [
        ("prod", "production", "PROD_KUBECONFIG")
    ]
    assert location(evidence, job.touches[0].at) == f"ci/{WORKFLOW}:7"
    assert job.isolated == f"my-org/ci/{WORKFLOW}@main"


def test_a_called_workflow_has_no_results_of_its_own(organization):
    """Its namespace is unknown only as long as no caller is read."""
    organization.commit("ci", SHARED)
    assert list(organization.collect().pipeline) == ["my-org/ci#deploy.yml"]
    evidence = organization.collect(calling(f"my-org/ci/{WORKFLOW}@main"))
    assert list(evidence.pipeline) == ["my-org/web#release.yml"]
    assert not [gap for gap in evidence.gaps if gap.path.startswith("my-org/ci")]


@pytest.mark.parametrize(("repositories", "is_kept"), [("my-org/ci", True), ("my-org/*", False)])
def test_only_callers_in_the_scope_replace_the_results_of_a_workflow(organization, repositories, is_kept):
    organization.commit("ci", SHARED)
    evidence = organization.collect(calling(f"my-org/ci/{WORKFLOW}@main"), repositories=repositories)
    assert ("my-org/ci#deploy.yml/apply" in evidence.job) == is_kept


@pytest.mark.parametrize(
    ("namespace", "job", "is_kept"),
    [
        ("other", "runs-on: ubuntu-24.04, steps: [{run: helm upgrade web ./chart -n prod}]", True),
        ("other", "runs-on: ubuntu-24.04, steps: [{run: echo}]", False),
        ("other", "uses: ./.github/workflows/inner.yml", True),
        ("prod", "uses: ./.github/workflows/inner.yml", False),
    ],
)
def test_a_deployment_that_no_caller_runs_is_still_evaluated(organization, namespace, job, is_kept):
    """Repositories outside of the audit can run it."""
    shared = f"{GATED}  hotfix: {{if: \"inputs.namespace == '{namespace}'\", {job}}}\n"
    organization.commit("ci", {WORKFLOW: shared, ".github/workflows/inner.yml": UNGATED})
    evidence = organization.collect(calling(f"my-org/ci/{WORKFLOW}@main"))
    assert any(name.startswith("my-org/ci#deploy.yml/hotfix") for name in evidence.job) == is_kept


def test_a_tag_or_commit_selects_the_version(organization):
    """The approval in the latest version does not protect callers of an earlier one."""
    commit = organization.commit("ci", {WORKFLOW: UNGATED}, tag="v1")
    organization.commit("ci", {WORKFLOW: GATED})
    for ref, environment in (("v1", ""), (commit, ""), ("main", "production")):
        evidence = organization.collect(calling(f"my-org/ci/{WORKFLOW}@{ref}"))
        job = evidence.job[f"{JOB}/apply"]
        assert job.environment == environment
        assert location(evidence, job.at) == f"{'ci' if environment else f'my-org/ci@{commit[:12]}'}/{WORKFLOW}:3"


def test_a_version_that_the_clone_lacks_is_unknown(organization):
    organization.commit("ci", SHARED)
    found = gap(organization.collect(calling(f"my-org/ci/{WORKFLOW}@v2")))
    assert "the clone in `ci` does not contain `v2`" in found.reason
    assert found.hint.startswith("Run `git fetch --tags origin` in `ci`.")


def test_a_folder_without_history_is_an_assumption(organization):
    organization.write("ci", SHARED)
    evidence = organization.collect(calling(f"my-org/ci/{WORKFLOW}@v2"))
    assert f"{JOB}/apply" in evidence.job
    assert "files of my-org/ci@v2" in [assumed.what for assumed in evidence.assumed]


def test_a_branch_or_tag_is_reported_as_mutable(organization):
    commit = organization.commit("ci", SHARED)
    for ref, status in (("main", "fail"), (commit, "pass")):
        report = auditing.judge(organization.collect(calling(f"my-org/ci/{WORKFLOW}@{ref}")))
        results = [result for result in report.results if result.control == "digests.plugins_pinned"]
        assert [(result.subject, result.status) for result in results] == [(JOB, status)]


def test_relative_calls_stay_in_the_repository_of_the_workflow(organization):
    """`./` in a shared workflow does not name the file of the caller."""
    outer = "on: workflow_call\njobs: {inner: {uses: ./.github/workflows/deploy.yml, with: {namespace: prod}}}\n"
    organization.commit("ci", {**SHARED, ".github/workflows/outer.yml": outer})
    organization.commit("web", {WORKFLOW: UNGATED})
    evidence = organization.collect(calling("my-org/ci/.github/workflows/outer.yml@main"))
    assert evidence.job[f"{JOB}/inner/apply"].environment == "production"


def test_workflows_of_two_repositories_that_call_each_other(organization):
    loop = "on: workflow_call\njobs: {again: {uses: my-org/%s/.github/workflows/deploy.yml@main, secrets: inherit}}\n"
    organization.commit("ci", {WORKFLOW: loop % "cd"})
    organization.commit("cd", {WORKFLOW: loop % "ci"})
    evidence = organization.collect(calling(f"my-org/ci/{WORKFLOW}@main"))
    assert "it calls itself" in gap(evidence, path=f"{JOB}/again/again").reason


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        ("on: [", "GitHub rejects the file"),
        (GATED.replace("workflow_call: {", "push: null, x: {"), "no `on.workflow_call`"),
    ],
)
def test_an_invalid_called_workflow_is_unknown(organization, text, reason):
    organization.commit("ci", {WORKFLOW: text})
    assert reason in gap(organization.collect(calling(f"my-org/ci/{WORKFLOW}@main"))).reason


def test_a_composite_action_runs_its_own_scripts(organization):
    organization.commit("ci", SHARED)
    evidence = organization.collect(using("{uses: my-org/ci/deploy@main, with: {namespace: prod}}"))
    job = evidence.job[JOB]
    assert targets(job) == [("deploy", "prod", "")]
    assert location(evidence, job.touches[0].at) == "ci/deploy/deploy.sh:2"
    assert [image.reference for image in job.images] == ["my-org/ci/deploy@main", "azure/setup-helm@v4"]


@pytest.mark.parametrize(
    "step", ["{uses: ./shared/deploy, with: {namespace: prod}}", "{run: shared/deploy/deploy.sh prod}"]
)
def test_files_of_a_second_checkout(organization, step):
    organization.commit("ci", SHARED)
    checkout = "{uses: actions/checkout@v7, with: {repository: my-org/ci, path: shared}}"
    assert targets(organization.collect(using(checkout, step)).job[JOB]) == [("deploy", "prod", "")]


def test_several_processes_read_other_checkouts(organization, monkeypatch):
    organization.commit("ci", SHARED)
    alone = organization.collect(calling(f"my-org/ci/{WORKFLOW}@main"))
    monkeypatch.setattr(parallel, "REPOSITORIES_PER_PROCESS", 1)
    monkeypatch.setattr("auditor.workers.usable_jobs", lambda: 2)
    assert dict(organization.collect().job) == dict(alone.job)


def test_a_token_reads_one_file_at_the_current_commit(organization, github):
    """The second run only checks whether the tag has moved."""
    commit = github.world.repositories["vendor/ci"].tags["v1"]
    evidence = organization.collect(calling(f"vendor/ci/{WORKFLOW}@v1"), github.sources)
    source = evidence.sources[evidence.job[f"{JOB}/apply"].at.source]
    assert source.uri == f"vendor/ci@{commit[:12]}/{WORKFLOW}"
    assert source.page == f"{github.url}/vendor/ci/blob/{commit}/{WORKFLOW}"
    assert evidence.job[f"{JOB}/apply"].at.line == 3
    tag = "/repos/vendor/ci/commits/v1?per_page=1"
    assert file_requests(github) == [tag, f"/repos/vendor/ci/contents/{WORKFLOW}?ref={commit}"]
    github.log.clear()
    assert dict(organization.collect(sources=github.sources).job) == dict(evidence.job)
    assert file_requests(github) == [tag]


def test_a_moved_tag_is_read_again(organization, github):
    organization.collect(calling(f"vendor/ci/{WORKFLOW}@v1"), github.sources)
    shared = github.world.repositories["vendor/ci"]
    shared.tags["v1"] = history.commit(shared, {WORKFLOW: UNGATED.encode()}, "x", "2026-11-01T00:00:00Z", None).sha
    assert organization.collect(sources=github.sources).job[f"{JOB}/apply"].environment == ""


def test_recorded_files_are_replayed_without_a_token(organization, github, monkeypatch):
    evidence = organization.collect(using("{uses: vendor/ci/deploy@v1, with: {namespace: prod}}"), github.sources)
    assert targets(evidence.job[JOB]) == [("deploy", "prod", "")]
    monkeypatch.delenv("GITHUB_TOKEN")
    github.log.clear()
    assert dict(organization.collect(sources=github.sources, replay=True).job) == dict(evidence.job)
    assert not github.log


def test_no_files_are_requested_without_a_token(organization, github, monkeypatch):
    for name in ("GITHUB_TOKEN", "GH_TOKEN"):
        monkeypatch.delenv(name, raising=False)
    found = gap(organization.collect(calling(f"vendor/ci/{WORKFLOW}@v1"), github.sources))
    assert not file_requests(github)
    assert "set GITHUB_TOKEN" in found.hint
    assert f'{{"vendor/ci/{WORKFLOW}": {{effect: deploy, namespace: "{{namespace}}"}}}}' in found.hint


def test_known_actions_cost_no_request(organization, github):
    organization.collect(using("{uses: docker/build-push-action@v7}", "{uses: actions/setup-go@v6}"), github.sources)
    assert all(request.path.startswith(("/repos/my-org/", "/orgs/", "/graphql", "/user")) for request in github.log)


def test_a_run_sends_at_most_100_requests(organization, github):
    steps = [f"{{uses: vendor/ci/deploy-{number}@v1}}" for number in range(60)]
    evidence = organization.collect(using(*steps), github.sources)
    assert len(file_requests(github)) == 100
    assert evidence.job[JOB].touches[-1].unread


@pytest.mark.parametrize(
    "reference", ["vendor/private/{}@v1", "vendor/ci/{}@v9", "vendor/ci/{}x@v1", "vendor/../{}@v1"]
)
def test_a_file_that_github_does_not_return_is_unknown(organization, github, reference):
    evidence = organization.collect(calling(reference.format(WORKFLOW)), github.sources)
    assert all(job.gates is None for job in evidence.job.values())
    assert not [request for request in github.log if ".." in request.path]


def test_repositories_without_a_checkout(organization, github):
    """`files: true` reads called workflows from GitHub, and applies the declared actions."""
    files = {"release.yml": calling(f"vendor/ci/{WORKFLOW}@v1"), "other.yml": using("{uses: vendor/ship@v2}")}
    history.repository(
        github.world, "my-org/api", {f".github/workflows/{name}": text.encode() for name, text in files.items()}
    )
    evidence = organization.collect(
        sources=f"""\
github_actions: {{actions: {{vendor/ship: {{deploys: prod}}}}}}
github: {{repositories: [my-org/api], files: true, api_url: "{github.url}"}}"""
    )
    assert targets(evidence.job["my-org/api#release.yml/deploy/apply"]) == [("deploy", "prod", "")]
    assert targets(evidence.job["my-org/api#other.yml/deploy"]) == [("deploy", "", "prod")]
    assert not [gap for gap in evidence.gaps if gap.kind == "pipeline"]


def test_descriptions_apply_to_repositories_without_a_checkout(organization, github):
    history.repository(github.world, "my-org/api", {".github/workflows/a.yml": using("{run: bin/ship prod}").encode()})
    evidence = organization.collect(
        sources=f'github: {{repositories: [my-org/api], files: true, api_url: "{github.url}"}}',
        tools='{programs: [./bin/ship], defaults: {effect: deploy, cluster: "{1}"}}',
    )
    assert targets(evidence.job["my-org/api#a.yml/deploy"]) == [("deploy", "", "prod")]


def declaring(actions):
    return f'github_actions: {{path: "*/.github/workflows", actions: {actions}}}'


def test_a_declared_variable_names_the_target_of_an_unknown_action(organization):
    found = advice(organization.collect(using("{uses: org/deploy-action@v2, env: {CLUSTER: prod}}")))
    assert '`tools: [{actions: {"org/deploy-action": {effect: deploy, cluster: "{$CLUSTER}"}}}]`' in found
    job = organization.collect(sources=declaring('{"org/deploy-action": {deploys: "env.CLUSTER"}}')).job[JOB]
    assert (targets(job), job.unread) == ([("deploy", "", "prod")], [])


@pytest.mark.parametrize(
    ("declaration", "expected"),
    [
        ("{deploys: with.cluster}", [("deploy", "", "dev"), ("deploy", "", "prod")]),
        ("{deploys: prod}", [("deploy", "", "prod")]),
        ("{deploys: false}", []),
        ("{deploys: env.MISSPELLED}", [("deploy", None, "")]),
        ("{deploys: with.secret}", [("deploy", None, "")]),
        ("{deploys: true}", [("deploy", "", "")]),
    ],
)
def test_declared_targets(organization, declaration, expected):
    """A target that the step does not show is unknown."""
    step = '{uses: Org/Deploy@v2, with: {cluster: "${{ inputs.cluster }}", secret: "${{ secrets.TARGET }}"}}'
    assert targets(organization.collect(using(step), declaring(f'{{"org/*": {declaration}}}')).job[JOB]) == expected


def test_a_declared_image_is_traced_to_its_build(organization):
    steps = (
        "{id: build, uses: docker/build-push-action@v7, with: {push: true, tags: 'ghcr.io/my-org/web:v1'}}",
        "{uses: org/deploy@v2, with: {image: 'ghcr.io/my-org/web@${{ steps.build.outputs.digest }}'}}",
    )
    job = organization.collect(using(*steps), declaring("{org/deploy: {deploys: prod, image: with.image}}")).job[JOB]
    assert [image.trace.kind for image in job.touches[0].images] == ["build"]


def test_a_declared_workflow(organization):
    actions = f"{{org/ci/{WORKFLOW}: {{deploys: with.namespace}}}}"
    (touch,) = organization.collect(calling(f"org/ci/{WORKFLOW}@v1"), declaring(actions)).job[JOB].touches
    assert (touch.cluster, touch.credential) == ("prod", "PROD_KUBECONFIG")


def test_a_declaration_settles_unknown_commands_in_a_called_workflow(organization):
    organization.commit("ci", {WORKFLOW: GATED.replace("helm upgrade", "shipit deploy")})
    found = advice(organization.collect(calling(f"my-org/ci/{WORKFLOW}@main")))
    actions = f'{{"my-org/ci/{WORKFLOW}": {{deploys: "with.namespace"}}}}'
    assert f'{{actions: {{"my-org/ci/{WORKFLOW}": {{effect: deploy, namespace: "{{namespace}}"}}}}}}' in found
    assert targets(organization.collect(sources=declaring(actions)).job[f"{JOB}/apply"]) == [("deploy", "", "prod")]


def test_a_declaration_does_not_hide_what_the_files_show(organization):
    organization.commit("ci", SHARED)
    step = "{uses: my-org/ci/deploy@main, with: {namespace: prod}}"
    evidence = organization.collect(using(step), declaring("{my-org/ci/deploy: {deploys: false}}"))
    assert targets(evidence.job[JOB]) == [("deploy", "prod", "")]


@pytest.mark.parametrize(
    ("command", "declared", "expected"),
    [
        ("helm upgrade db ./db -n staging", "prod", [("deploy", "staging", ""), ("deploy", "", "prod")]),
        ("helm upgrade db ./db -n prod", "production", [("deploy", "prod", "")]),
        ("echo", "false", []),
    ],
)
def test_a_declaration_settles_unknown_commands_in_a_composite_action(organization, command, declared, expected):
    action = f"runs: {{using: composite, steps: [{{shell: bash, run: {command}; shipit deploy}}]}}"
    organization.commit("ci", SHARED | {ACTION: action})
    actions = f"{{my-org/ci/deploy: {{deploys: {declared}}}}}"
    evidence = organization.collect(using("{uses: my-org/ci/deploy@main}"), declaring(actions))
    assert targets(evidence.job[JOB]) == expected


@pytest.mark.parametrize(
    ("actions", "message"),
    [
        ("{org/deploy@v2: {deploys: prod}}", "`org/deploy@v2` is not the name of an action"),
        ("{org/deploy: {deploys: '${{ env.X }}'}}", "invalid value for `deploys`"),
        ("{org/deploy: {deploys: prod, image: web}}", "invalid value for `image`"),
        ("{org/deploy: {deploy: prod}}", "deploy"),
    ],
)
def test_invalid_declarations(organization, actions, message):
    with pytest.raises(ConfigurationError, match=f"auditor.yaml:4: .*{message}"):
        organization.collect(sources=declaring(actions))


def test_an_unread_workflow_can_disclose_the_secrets_that_it_receives(organization):
    workflow = calling(f"vendor/ci/{WORKFLOW}@v1")
    assert organization.collect(workflow).job[JOB].disclosures is None
    assert organization.collect(workflow.partition("    secrets:")[0]).job[JOB].disclosures == []


def test_each_call_of_a_matrix_deploys_only_to_its_environment(organization):
    organization.commit("ci", {WORKFLOW: GATED.replace("production", "${{ inputs.namespace }}")})
    workflow = calling(f"my-org/ci/{WORKFLOW}@main").replace(
        "with: {namespace: prod}",
        'with: {namespace: "${{ matrix.name }}"}\n    strategy: {matrix: {name: [stage, prod]}}',
    )
    jobs = organization.collect(workflow).job
    for name in ("stage", "prod"):
        assert targets(jobs[f"{JOB}/apply ({name})"]) == [("deploy", name, "")]


def test_a_declaration_leaves_the_gates_and_the_image_of_a_workflow_unknown(organization):
    """The called workflow can have an environment, and the calling job cannot."""
    actions = f"{{org/ci/{WORKFLOW}: {{deploys: with.namespace}}}}"
    job = organization.collect(calling(f"org/ci/{WORKFLOW}@v1"), declaring(actions)).job[JOB]
    assert (job.gates, [image.trace.kind for image in job.touches[0].images]) == (None, ["unknown"])


def test_the_suggested_line_names_the_input_with_the_image(organization):
    found = advice(organization.collect(using("{uses: org/deploy@v2, with: {cluster: prod, image-digest: x}}")))
    assert '{effect: deploy, cluster: "{cluster}", images: "{image-digest}"}' in found


def test_an_action_that_can_edit_a_deployment_repository_is_requested(organization, github):
    """The step has no credentials, but a later step can commit its changes."""
    action = "runs: {using: composite, steps: [{shell: bash, run: 'yq -i .image.tag=1 prod/values.yaml'}]}"
    tools = history.repository(github.world, "my-org/tools", {"bump/action.yml": action.encode()})
    tools.tags["v1"] = tools.branches["main"]
    steps = (
        "{uses: actions/checkout@v7, with: {repository: my-org/gitops}}",
        "{uses: my-org/tools/bump@v1}",
        "{run: git push}",
    )
    workflow = using(*steps).replace("secrets.KUBECONFIG", "vars.KUBECONFIG")
    sources = f"""\
github_actions: {{path: "*/.github/workflows"}}
github: {{repositories: [my-org/tools], api_url: "{github.url}"}}"""
    (touch,) = organization.collect(workflow, sources).job[JOB].touches
    assert touch.commits[0].files == ["prod/values.yaml"]


def test_a_checkout_that_contains_only_actions(organization):
    organization.commit("ci", {path: text for path, text in SHARED.items() if path != WORKFLOW})
    step = "{uses: my-org/ci/deploy@main, with: {namespace: prod}}"
    assert "add a checkout of my-org/ci to `sources.repository`" in advice(organization.collect(using(step)))
    sources = 'github_actions: {path: "*/.github/workflows"}\nrepository: {path: ci}'
    assert targets(organization.collect(sources=sources).job[JOB]) == [("deploy", "prod", "")]


@pytest.mark.parametrize("has_history", [True, False])
def test_the_inputs_for_another_repository_are_checked_if_its_version_is_known(organization, has_history):
    (organization.commit if has_history else organization.write)("ci", {WORKFLOW: GATED.replace("string", "number")})
    evidence = organization.collect(calling(f"my-org/ci/{WORKFLOW}@main"))
    refused = evidence.pipeline_file["my-org/web/.github/workflows/release.yml"].refused
    assert ["must be a number" in remark.message for remark in refused] == [True] * has_history
    assert f"{JOB}/apply" in evidence.job
