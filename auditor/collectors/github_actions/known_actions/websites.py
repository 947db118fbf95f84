"""Actions that deploy to hosts of websites and functions. Most hosts have one production site and any number of previews."""

import re
from typing import Any

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.interpreting import interpret
from auditor.analysis.steps.context import Clues
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.tools.hooks.wrangler import pages_environment
from auditor.analysis.tools.loading import require_program
from auditor.analysis.vocabulary.purposes import stages_of_arguments, stages_of_name, stages_of_title
from auditor.analysis.vocabulary.stages import ends_with_other_environment, names_other_environment
from auditor.collectors.github_actions.known_actions.deploying import find_images, record_change
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.model.ids import local_name, remove_label, repository_of
from auditor.readers.text.references import split_words

_PAGES_ACTION = re.compile(
    r"(?:(?:(?:gh|git)?actions?|deploy|publish|to)-)*(?:gh|github)-?pages(?:-(?:action|deploy|publish))*"
)


def _production_of(step: ActionStep, *names: str) -> str:
    """Return the environment of the main site of a project. Every project has such a site, so the name of the project
    decides. Return "" if it shows no stage and the workflow is for another environment: then the nearest name decides."""
    known = [name for name in names if name and "$" not in name]
    own = [remove_label(part).split(".")[0] for part in local_name(step.context.identity).split("/")]
    if known and len(known) == sum(map(bool, names)) and not any(map(names_other_environment, known)):
        step.context.actions.clues.setdefault(step.at, Clues()).main_site = " ".join([step.name, *known])
    is_elsewhere = {stage for name in own for stage in stages_of_title(name)} == {"other"}
    default = "" if is_elsewhere and "production" not in stages_of_arguments(names) else "production"
    return next(filter(ends_with_other_environment, known), default)


def _may_run_for(step: ActionStep, *branches: str) -> bool:
    """Return whether the run can be for one of these branches. Without branches, any ref except a pull request counts."""
    if not branches or any("$" in branch for branch in branches):
        return not step.starts or any(not start.ref.startswith("refs/pull/") for start in step.starts)
    refs = {"refs/heads/", *(f"refs/heads/{branch}" for branch in branches)}
    return not step.starts or any(start.ref in refs for start in step.starts)


def deploy_to_vercel(step: ActionStep) -> None:
    """Record `amondnet/vercel-action`. An expression among the arguments can contain `--prod`."""
    text = step.first_value("vercel-args", "now-args")
    arguments = options.parse(split_words(text), require_program("vercel").options)
    target = arguments.last("--target")
    unknown = next((word for word in arguments.positional if word.startswith("$")), "")
    environment = target or step.value("custom-environment") or step.value("target") or unknown or "preview"
    record_change(step, "vercel", "vercel-token", environment="production" if "--prod" in text else environment)


def deploy_to_netlify(step: ActionStep) -> None:
    """Record `nwtgck/actions-netlify`, which reads its token from `env`."""
    branch = step.value("production-branch")
    is_production = step.may_be_enabled("production-deploy") or (bool(branch) and _may_run_for(step, branch))
    credentials = step.context.secrets_in(step.command([]).variable("NETLIFY_AUTH_TOKEN"))
    environment = "production" if is_production else "preview"
    record_touch(
        step.context, step.at, "deploy", "netlify", environment=environment, credentials=credentials, why=step.why
    )


def deploy_to_firebase(step: ActionStep) -> None:
    """Record `FirebaseExtended/action-hosting-deploy`. All channels except `live` are previews."""
    channel = step.value("channelid")
    if channel == "live" or (channel.startswith("$") and "'live'" in channel):
        environment = _production_of(step, step.value("target"), step.value("projectid"))
    else:
        environment = channel if channel.startswith("$") and _may_run_for(step) else "preview"
    project = step.value("projectid") if environment == "preview" else ""
    record_change(step, "firebase", "firebaseserviceaccount", environment=environment, name=project)


def deploy_to_heroku(step: ActionStep) -> None:
    """Record `akhileshns/heroku-deploy`, which pushes the code. The push also succeeds if the new dynos crash."""
    name = step.value("heroku_app_name")
    environment = name if "$" not in name and stages_of_name(name) else ""
    details: dict[str, Any] = {
        "platform": "source",
        "waits": "deployment" if step.value("healthcheck") else "",
        "builds_image": step.is_enabled("usedocker"),
    }
    record_change(step, "heroku", "heroku_api_key", environment=environment, **details)
    if url := step.value("healthcheck"):
        request = step.command(["curl", "--fail", url], at=step.input_location("healthcheck"))
        if step.is_enabled("rollbackonhealthcheckfailed"):
            request.on_failure = {step.command(["heroku", "rollback"])}
            record_change(step, "heroku", "heroku_api_key", verb="rollback", environment=environment)
        interpret(request, step.context)


def deploy_static_web_app(step: ActionStep) -> None:
    """Record `Azure/static-web-apps-deploy`. Pull requests and other branches than `production_branch` get previews."""
    if not step.is_enabled("skip_app_build"):
        from auditor.analysis.steps.commands.checks.configured_checks import note_settings

        note_settings("swa", (), {}, step.context, step.value("app_location").strip("/"))
        step.record_check("build")
    is_production = _may_run_for(step, *step.items("production_branch"))
    environment = step.value("deployment_environment", _production_of(step) if is_production else "preview")
    record_change(
        step, "az", "azure_static_web_apps_api_token", environment=environment, platform="source", waits="deployment"
    )


def deploy_azure_app(step: ActionStep) -> None:
    """Record a deployment to Azure App Service. The default slot is production."""
    name, slot = step.value("app-name"), step.value("slot-name", "production")
    environment = _production_of(step, name) if slot.lower() == "production" else slot
    images = find_images(step, "images") or find_images(step, "image")
    waits = "" if images else "deployment"  # App Service pulls an image after the action has ended
    record_change(
        step, "az", "publish-profile", environment=environment, name=name, images=images, platform="source", waits=waits
    )


def deploy_to_cloudflare_pages(step: ActionStep) -> None:
    """Record `cloudflare/pages-action`. The default of `branch` is the branch of the run."""
    branch = step.value("branch") or _find_pages_branch(step)
    environment = pages_environment(branch, step.context) if branch else "production"
    if environment == "production":
        environment = _production_of(step, step.value("projectname"))
    record_change(step, "wrangler", "apitoken", environment=environment)


def _find_pages_branch(step: ActionStep) -> str:
    """Return the branch of the run for Cloudflare Pages, "" if it is neither a production branch nor a pull request."""
    if not _may_run_for(step):
        return "pull-request"
    branches = (start.ref.removeprefix("refs/heads/") for start in step.starts if start.ref.startswith("refs/heads/"))
    return next((branch for branch in branches if pages_environment(branch, step.context) == "production"), "")


def run_wrangler(step: ActionStep) -> None:
    """Record `cloudflare/wrangler-action`, which deploys by default. An option of a command overrides `environment`."""
    lines = [*(["secret bulk"] if step.value("secrets") else []), *step.value("command", "deploy").splitlines()]
    prefix = {"CLOUDFLARE_API_TOKEN": token} if (token := step.value("apitoken")) else {}
    for line in filter(str.strip, lines):
        words = ["wrangler", *split_words(line)]
        if "--env" not in line:
            words += step.fill_words("--env={environment}")
        if "pages" in words[:2] and "--branch" not in line and (branch := _find_pages_branch(step)):
            words.append(f"--branch={branch}")
        step.run(words, prefix=prefix)


def publish_pages(step: ActionStep) -> None:
    """Record a deployment to GitHub Pages, which only hosts static files."""
    target = step.first_value("external_repository", "repository-name", "repo").lower()
    is_own = target in {"", repository_of(step.context.identity).lower()}
    command = "push branch" if is_own and step.name != "actions/deploy-pages" else ""
    record_touch(
        step.context, step.at, "deploy", "github-pages", environment="github-pages", command=command, why=step.why
    )


def publish_named_pages(step: ActionStep) -> bool:
    """Record an unknown action that is named only after GitHub Pages. Return False for other actions."""
    is_named = _PAGES_ACTION.fullmatch(step.name.partition("/")[2]) is not None and not step.is_enabled("dry_run")
    if is_named:
        publish_pages(step)
    return is_named
