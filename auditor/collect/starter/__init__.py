"""The starter: tested files with which a team signs, rolls out and enforces, in three steps.

Each step is planned from the evidence, and returns new files and the edits that the team makes by hand. Nothing here
writes a file. After each step, all Pods can be replaced, and a release works.

- `images` finds the pushes, `team` the workloads, `files` turns locations into edits of lines, and `trial` tests them.
- `github_jobs` and `gocdnext_jobs` change the pipelines, with the help of `commands`.
- `charts` and `manifests` change the workloads.
- `signers`, `policies` and `configuration` add the admission policies, and declare whom they trust.
"""

from collections.abc import Sequence
from types import ModuleType

from auditor.analysis.scope.declared import matches_images
from auditor.collect.starter import charts, configuration, github_jobs, gocdnext_jobs, manifests, policies
from auditor.collect.starter.images import Image, list_pushes
from auditor.collect.starter.signers import find_signers
from auditor.collect.starter.step import Step, Unsupported
from auditor.collect.starter.team import GITHUB, Runner, Team
from auditor.collect.starter.trial import try_edits
from auditor.errors import UsageError
from auditor.model.facts.pipelines import Job
from auditor.words import join_words, shorten_list

_PRINTED_CANARY = "To print a Canary for each Deployment, run `auditor explain rollouts.production_uses_rollouts`."


def plan_step(number: int, team: Team) -> Step:
    """Return step 1, 2 or 3. Raises UsageError if the setup is not supported, or an earlier step is missing."""
    step = (_sign, _roll_out, _enforce)[number - 1](team)
    try_edits(step, team)
    return step


def _select_system(job: Job) -> ModuleType:
    """Return the module that edits the pipeline of a job."""
    return github_jobs if job.product == GITHUB else gocdnext_jobs


def _sign(team: Team) -> Step:
    """Return step 1: sign, attest and deploy by digest, with policies that only warn."""
    images = team.list_images_to_sign()
    step = Step(number=1, title=f"sign and attest {_list_names({image.short_name for image in images})}")
    if not images:  # the command names the missing option
        return step
    signers = find_signers(step, team, images)
    for system in dict.fromkeys(_select_system(image.job) for image in images):
        system.add_signing(step, team, [image for image in images if _select_system(image.job) is system])
    charts.add_digests(step, team, images)
    team.note_other_deployers(step, images)
    _note_other_images(step, team, images)
    folders = policies.add_warning_policies(step, team, signers)
    configuration.declare_signers(step, team, signers, folders)
    step.then = "Merge, and release once. Then run: auditor init --starter 2"
    return step


def _note_other_images(step: Step, team: Team, images: Sequence[Image]) -> None:
    """Add notes for the images that already have a signature, that may not run in production, or whose names are hidden."""
    if signed := {each.short_name for each in images if team.is_signed(each) and not team.has_starter(each)}:
        step.note(f"Your pipeline already signs {_list_names(signed)}. Keep these steps while a policy requires them.")
    assumed = set(team.list_service_images(assumed=True)) - set(team.list_service_images(assumed=False))
    names = {each.name for each in images}
    if taken := {each for each in assumed & names if not matches_images(team.evidence.scope.production.images, each)}:
        step.note(f"Nothing proves that production runs {_list_names(taken)}. To select other images, use `--image`.")
    if left_out := assumed - names:
        step.note(f"If production also runs {_list_names(left_out)}, list all your images in `--image`.")
    known = {each.build.image for each in images}
    for push in list_pushes(team.evidence):
        if not push.name and push.build.tags and push.build.image not in known:
            step.note(f"To sign `{push.build.image}` of job `{push.job.name}` too, list all real names in `--image`.")


def _roll_out(team: Team) -> Step:
    """Return step 2: a Rollout for each Deployment, which keeps its own Pods until step 3."""
    if team.uses_flagger:
        raise Unsupported("The starter adds Argo Rollouts, but your cluster has Flagger.", _PRINTED_CANARY)
    plain = [each for each in team.list_deployments() if not each.is_driven]
    if not plain:
        step = Step(number=2, title="production has no Deployment of your images without a Rollout")
        step.then = "When the Rollouts have all their Pods, run: auditor init --starter 3"
        return step
    step = Step(number=2, title=f"add Rollouts for {_list_names({each.name for each in plain})}")
    manifests.add_rollouts(step, team, [each for each in plain if not each.chart])
    for release in charts.add_rollouts(step, team, [each for each in plain if each.chart]):
        _select_system(release.job).add_watch(step, team, release)
    _note_analyses(step, plain)
    step.note("The cluster needs Argo Rollouts and Prometheus.")
    step.note("Until step 3, twice as many Pods run, and the Deployment's half still gets each release at once.")
    step.note("Staging keeps its Deployments, so a Rollout first runs in production.")
    step.then = "Merge, deploy, and wait until the Pods have doubled. Then run: auditor init --starter 3"
    return step


def _note_analyses(step: Step, deployments: Sequence[Runner]) -> None:
    if serving := {each.name for each in deployments if each.pods.has_port}:
        step.note(
            f"The analysis of {_list_names(serving)} counts HTTP requests. Without requests, it stops each release."
        )
    if silent := {each.name for each in deployments if not each.pods.has_port}:
        step.note(f"The analysis of {_list_names(silent)} counts restarts, and needs kube-state-metrics.")


def _enforce(team: Team) -> Step:
    """Return step 3: the Deployments lose their Pods, and the policies reject."""
    deployments = [] if team.uses_flagger else team.list_deployments()
    declared = team.evidence.scope.production.images  # `--image` can have left out other images
    protected = (each for each in team.images if not declared or matches_images(declared, each.name))
    if unsigned := {image.short_name for image in protected if not team.is_signed(image)}:
        reason = f"Step 3 would stop all releases, because no job signs {_list_names(unsigned)}."
        raise UsageError(reason, "First run `auditor init --starter 1`, and make its edits.")
    if plain := {each.name for each in deployments if not each.is_driven}:
        reason = f"Step 3 would remove all Pods of {_list_names(plain)}, because no Rollout runs them."
        raise UsageError(reason, "First run `auditor init --starter 2`, and make its edits.")
    step = Step(number=3, title="enforce signatures, attestations and Rollouts")
    running = [each for each in deployments if each.pods.replicas != "0"]
    if scaled := {each.name for each in running if each.pods.autoscalers}:
        reason = f"Step 3 would stop the autoscaling of {_list_names(scaled)}, because it still targets a Deployment."
        hint = "In `scaleTargetRef`, set `apiVersion: argoproj.io/v1alpha1` and `kind: Rollout` for production."
        raise UsageError(reason, hint)
    manifests.stop_deployments(step, team, [each for each in running if not each.chart])
    charts.stop_deployments(step, team, [each for each in running if each.chart])
    policies.enforce(step, team)
    step.then = "Merge, and release once. Then run: auditor audit"
    return step


def _list_names(names: set[str]) -> str:
    ordered = sorted(names)
    return join_words(ordered) if len(ordered) <= 5 else shorten_list(ordered, 4)
