"""The effects of steps that depend on other steps of the job."""

import json

import pytest

HEAD = """
on: {push: {branches: [main]}}
concurrency: %s
jobs:
  release:
    runs-on: ubuntu-24.04
    steps:
"""
COPY = "- run: crane copy ghcr.io/my-org/shop@${{ steps.push.outputs.digest }} ghcr.io/my-org/shop:%s\n"
SCAN = "- {id: scan, background: true, run: trivy image --exit-code 1 ghcr.io/my-org/shop:candidate}\n"


@pytest.fixture
def collect_job(collect_jobs):
    """Return the job with these steps."""

    def collect_job(*steps, concurrency="release"):
        (job,) = collect_jobs(HEAD % concurrency + "".join(f"      {step.rstrip()}\n" for step in steps))
        return job

    return collect_job


@pytest.mark.parametrize("wait", ["- {wait: scan}", "- {wait-all: }"])
def test_a_step_in_the_background_ends_when_the_job_waits_for_it(collect_job, wait):
    """Only what follows then comes after it. Its failure fails the job in any case."""
    job = collect_job(SCAN, COPY % "v1.0.0", wait, COPY % "v1.0.1")
    assert [len(publish.follows) for publish in job.publishes] == [0, 1]
    assert [scan.fails for scan in job.scans] == [True]


@pytest.mark.parametrize(
    ("later", "fails"),
    [
        (["- cancel: scan"], False),
        (["- cancel: scan", "- wait-all:"], False),
        (["- wait: scan", "- cancel: scan"], True),
        (["- {id: server, background: true, run: ./server}", "- cancel: server"], True),
    ],
)
def test_a_canceled_step_cannot_fail_the_job(collect_job, later, fails):
    (scan,) = collect_job(SCAN, *later).scans
    assert (scan.fails, "`cancel`" in scan.why) == (fails, not fails)


@pytest.mark.parametrize(
    ("concurrency", "fails"),
    [
        ("release", True),
        ("{group: release, cancel-in-progress: false}", True),
        ("{group: release, cancel-in-progress: true}", False),
        ("{group: release, cancel-in-progress: '${{ github.event_name == ''pull_request'' }}'}", True),
        ("{group: '${{ github.workflow }}-${{ github.ref }}', cancel-in-progress: true}", False),
        ("{group: '${{ github.run_id }}', cancel-in-progress: true}", True),
    ],
)
def test_the_next_run_can_cancel_a_job_that_waits(collect_job, concurrency, fails):
    """A group with a unique name has no other run."""
    job = collect_job("- run: kubectl argo rollouts status shop -n prod", concurrency=concurrency)
    assert [touch.fails for touch in job.touches] == [fails]


@pytest.mark.parametrize("source", ['"$DOCKER_METADATA_OUTPUT_JSON"', "'${{ steps.meta.outputs.json }}'"])
def test_tags_of_a_multi_platform_image(collect_job, source):
    """The command in Docker's documentation inserts the tags of `docker/metadata-action`."""
    options = f"""$(jq -cr '.tags | map("-t " + .) | join(" ")' <<< {source})"""
    job = collect_job(
        "- {id: meta, uses: docker/metadata-action@v6, with: {images: ghcr.io/my-org/shop, tags: 'type=raw,value=v1.0.0'}}",
        "- run: |",
        f"    docker buildx imagetools create {options} $(printf 'ghcr.io/my-org/shop@sha256:%s ' *)",
    )
    assert [(publish.tag, publish.joined) for publish in job.publishes] == [("v1.0.0", True)]


@pytest.mark.parametrize(
    ("edit", "form"),
    [
        ("yq -i '.image.tag = \"v1.0.0\"' prod/values.yaml", "tag"),
        ("yq -i '.images[0].newTag = \"v1.0.0\"' prod/kustomization.yaml", "tag"),
        ("sed -i 's|image: .*|image: ghcr.io/my-org/shop:v1.0.0|' prod/app.yaml", "reference"),
    ],
)
def test_a_push_deploys_the_image_that_was_written(collect_job, edit, form):
    """The folder in the other repository names the environment."""
    job = collect_job(
        "- {uses: actions/checkout@v7, with: {repository: my-org/fleet, token: '${{ secrets.FLEET_TOKEN }}'}}",
        "- run: |",
        f"    {edit}",
        "    git commit -am release",
        "    git push",
    )
    assert [(touch.verb, touch.environment) for touch in job.touches] == [("deploy", "prod")]
    assert [image.form for image in job.touches[0].images] == [form]


def test_a_push_without_an_image_is_a_change(collect_job):
    job = collect_job("- run: git clone https://github.com/my-org/fleet && cd fleet && touch a && git push")
    assert [(touch.verb, touch.images) for touch in job.touches] == [("change", [])]


def test_a_known_workflow_of_another_repository_is_evaluated(collect_jobs):
    """The generator of the SLSA project attests the image that its inputs name."""
    jobs = collect_jobs(
        """
on: workflow_dispatch
permissions: {id-token: write, packages: write}
jobs:
  provenance:
    uses: slsa-framework/slsa-github-generator/.github/workflows/generator_container_slsa3.yml@v2.1.0
    with: {image: ghcr.io/my-org/shop, digest: "${{ inputs.digest }}"}
"""
    )
    assert [(attest.image, attest.body) for attest in jobs[0].attests] == [("ghcr.io/my-org/shop", "provenance v0.2")]
    assert (jobs[0].touches, jobs[0].unread) == ([], [])


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ('echo "${{ github.event.pull_request.title }}"', True),
        ("git tag ${{ inputs.tag || github.head_ref || github.ref_name }}", True),
        ('echo "${{ github.event.pull_request.body }}"', True),
        ('echo "${{ github.event.comment.body }}"', False),  # this event has no comment
        ("echo ${{ github.event.pull_request.number }}", False),
        ("echo ${{ contains(github.event.pull_request.title, 'docs') }}", False),
        ("echo ${{ github.head_ref == 'main' }}", False),
        ('echo "$TITLE"', False),
    ],
)
@pytest.mark.parametrize("step", ["run: %s", "uses: actions/github-script@v8\n        with:\n          script: %s"])
def test_a_script_runs_text_of_the_pull_request(collect_jobs, script, expected, step):
    """The shell runs the commands in a title that `${{ }}` inserts. A variable is safe."""
    (job,) = collect_jobs(
        "on: pull_request_target\njobs:\n  comment:\n    runs-on: ubuntu-24.04\n    steps:\n"
        f"      - {step % ('|' + chr(10) + ' ' * 12 + script)}\n"
    )
    assert job.runs_request_code is expected


@pytest.mark.parametrize(
    ("workflow", "job_permissions", "expected"),
    [
        ("", "", ["default"]),
        ("permissions: {}", "", []),
        ("permissions: write-all", "", ["*"]),
        ("permissions: write-all", "permissions: read-all", []),
        (
            "permissions: read-all",
            "permissions: {packages: write, contents: write, actions: read}",
            ["contents", "packages"],
        ),
    ],
)
def test_permissions_of_the_token(collect_jobs, workflow, job_permissions, expected):
    """The permissions of a job replace those of the workflow."""
    (job,) = collect_jobs(
        f"on: push\n{workflow}\njobs:\n  test:\n    runs-on: ubuntu-24.04\n    {job_permissions}\n    steps: [{{run: make}}]\n"
    )
    assert job.token_writes == expected


@pytest.mark.parametrize(
    ("condition", "expected"),
    [
        ("github.event.action != 'closed'", False),
        ("github.event.pull_request.head.repo.fork == false", True),
        ("github.event.pull_request.head.repo.full_name == github.event.pull_request.base.repo.full_name", False),
        ("github.actor == 'dependabot[bot]'", False),
        ("github.event.pull_request.user.login == 'dependabot[bot]'", True),
        ("github.event.repository.owner.login == 'my-org'", False),
    ],
)
def test_a_condition_excludes_forks(collect_jobs, condition, expected):
    """Then only people with write access can start the job. Without a remote, the names of repositories are unknown."""
    (job,) = collect_jobs(
        f"on: pull_request_target\njobs:\n  test:\n    if: {condition}\n    runs-on: ubuntu-24.04\n    steps: [{{run: make}}]\n"
    )
    assert job.excludes_forks is expected


@pytest.mark.parametrize(
    ("steps", "namespaces"),
    [
        (['echo "NS=production" >> $GITHUB_ENV'], {"production"}),
        (
            [{"if": "github.ref == 'refs/heads/main'", "run": 'echo "NS=production" >> $GITHUB_ENV'}],
            {"staging", "production"},
        ),
        (['[ "$GITHUB_REF" != refs/heads/main ] || echo "NS=production" >> $GITHUB_ENV'], {"staging", "production"}),
        (
            ['if [ "$A" ]; then echo NS=production >> $GITHUB_ENV; else echo NS=qa >> $GITHUB_ENV; fi'],
            {"production", "qa"},
        ),
        # The variables of a step end with it.
        ([{"env": {"NS": "dev"}, "run": "true"}], {"staging"}),
    ],
)
def test_variables_that_earlier_steps_write(collect_jobs, steps, namespaces):
    """A variable in GITHUB_ENV replaces that of the job. It can keep its value if the command may not run."""
    written = [step if isinstance(step, dict) else {"run": step} for step in steps]
    deploy = {"run": "helm upgrade shop ./chart -n $NS"}
    job = {"runs-on": "ubuntu-24.04", "env": {"NS": "staging"}, "steps": [*written, deploy]}
    (found,) = collect_jobs(json.dumps({"on": {"push": {"branches": ["main", "dev"]}}, "jobs": {"deploy": job}}))
    assert {touch.namespace for touch in found.touches} == namespaces
