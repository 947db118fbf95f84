"""Values and settings that steps leave for later steps must not hide a deployment to production."""

import pytest

HEAD = """\
on: {workflow_dispatch: {inputs: {test: {type: boolean}}}}
jobs:
  release:
    runs-on: ubuntu-24.04
"""
DEPLOY = "{run: 'helm upgrade web ./chart -n \"%s\"'}"
FOR_STAGING = "{if: \"matrix.target == 'staging'\", %s}"


def workflow(*steps, setting=""):
    return f"{HEAD}    {setting}\n    steps:\n" + "".join(f"      - {step}\n" for step in steps)


def matrix(*steps):
    return workflow(*steps, setting="strategy: {matrix: {target: [staging, prod]}}")


def namespaces(job):
    return {touch.namespace for touch in job.touches}


def write_action(folder, *steps):
    folder.mkdir()
    (folder / "action.yml").write_text(f"runs: {{using: composite, steps: [{', '.join(steps)}]}}")


@pytest.mark.parametrize("command", ["cat target.txt >>", 'echo "$LINE" >>', "grep NS= targets | tee -a"])
@pytest.mark.parametrize(("file", "value"), [("OUTPUT", "${{ steps.pick.outputs.NS }}"), ("ENV", "$NS")])
def test_a_command_can_write_another_value(collect_jobs, command, file, value):
    script = f"if [ -f test ]; then echo NS=staging >> $GITHUB_{file}; else {command} $GITHUB_{file}; fi"
    (job,) = collect_jobs(workflow(f"{{id: pick, run: '{script}'}}", DEPLOY % value))
    assert None in namespaces(job)


@pytest.mark.parametrize(("condition", "expected"), [("inputs.test", {"staging", "prod"}), ("true", {"staging"})])
@pytest.mark.parametrize(("file", "env"), [("OUTPUT", "{NS: '${{ steps.pick.outputs.NS }}'}"), ("ENV", "{}")])
def test_a_default_applies_if_the_step_is_skipped(collect_jobs, condition, expected, file, env):
    pick = f"{{id: pick, if: {condition}, run: echo NS=staging >> $GITHUB_{file}}}"
    (job,) = collect_jobs(workflow(pick, (DEPLOY % "${NS:-prod}").replace("{run", f"{{env: {env}, run")))
    assert namespaces(job) == expected


def test_a_skipped_composite_action_does_not_replace_a_variable(collect_jobs, tmp_path):
    write_action(tmp_path / "pick", "{shell: bash, run: echo NS=staging >> $GITHUB_ENV}")
    (job,) = collect_jobs(workflow("{if: inputs.test, uses: ./pick}", DEPLOY % "$NS", setting="env: {NS: prod}"))
    assert namespaces(job) == {"prod", "staging"}


@pytest.mark.parametrize("command", ["kubectl config use-context staging", "kind create cluster"])
def test_a_matrix_job_does_not_use_the_cluster_of_another_one(collect_jobs, command):
    jobs = collect_jobs(matrix(FOR_STAGING % f"run: {command}", DEPLOY % "${{ matrix.target }}"))
    assert ("prod", "") in {(touch.namespace, touch.cluster) for job in jobs for touch in job.touches}


def test_a_matrix_job_does_not_commit_the_edits_of_another_one(collect_jobs):
    steps = (
        "{uses: actions/checkout@v4, with: {repository: my-org/gitops}}",
        "{run: 'cd ${{ matrix.target }} && kustomize edit set image web=web:1 && git commit -am release'}",
        FOR_STAGING % "run: git push",
        "{if: \"matrix.target == 'prod'\", uses: peter-evans/create-pull-request@v7}",
    )
    jobs = collect_jobs(matrix(*steps))
    changes = [(touch.environment, touch.commits[0].way) for job in jobs for touch in job.touches]
    assert changes == [("staging", "push"), ("prod", "pull request")]


@pytest.mark.parametrize(
    ("checkout", "expected"),
    [
        ("repository: '${{ vars.TOOLS }}'", set()),
        ("repository: my-org/tools, ref: '${{ vars.VERSION }}'", set()),
        ("repository: '${{ github.repository }}'", {"staging"}),
        ("repository: '${{ github.event.pull_request.head.repo.full_name }}'", {"staging"}),
    ],
)
def test_a_script_of_an_unknown_checkout_is_not_read_from_the_repository(collect_jobs, tmp_path, checkout, expected):
    (tmp_path / "deploy.sh").write_text("#!/bin/sh\nhelm upgrade web ./chart -n staging\n")
    text = workflow(f"{{uses: actions/checkout@v4, with: {{{checkout}}}}}", "{run: ./deploy.sh}")
    (job,) = collect_jobs(text.replace("on: {", "on: {pull_request: {}, "))
    assert (namespaces(job), bool(job.unread)) == (expected, not expected)


def test_composite_actions_that_multiply_their_steps_are_unknown(collect_jobs, tmp_path):
    """Without a limit, the job has a billion steps."""
    for level in range(9):
        write_action(tmp_path / f"level{level}", *[f"{{uses: ./level{level + 1}}}"] * 10)
    write_action(tmp_path / "level9", "{shell: bash, run: echo}")
    assert [job.touches for job in collect_jobs(matrix("{uses: ./level0}"))] == [None, None]
    assert any("more than 1000 steps" in gap.reason for gap in collect_jobs.gaps if gap.kind == "job.touches")
