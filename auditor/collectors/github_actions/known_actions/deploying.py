"""Actions that change clusters, clouds, servers and websites.

Each one is recorded as the program that has the same effect, such as `aws` or `kubectl`.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from typing import Any

from auditor.analysis.steps import manifests, task_definitions, terraform_variables
from auditor.analysis.steps.commands import cluster, interpret
from auditor.analysis.steps.deployments import (
    assigned_images,
    record_touch,
    referenced_images,
)
from auditor.analysis.steps.leaked_secrets import record_arguments
from auditor.analysis.steps.scripts import run_script
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.model.facts.actions import ImageSetting
from auditor.model.place import At
from auditor.readers.text.references import split_words

_VARIABLE = re.compile(r"\$(?:(\w+)|\{(\w+)\})")


def _record(step: ActionStep, tool: str, *secret_inputs: str, verb: str = "deploy", **details: Any) -> None:
    """Record a change, with the secret in one of the inputs or that of an earlier login."""
    credentials = step.secrets_in(*secret_inputs) or step.context.login_credentials()
    record_touch(step.context, step.at, verb, tool, credentials=credentials, why=step.why, **details)


def _record_shell_arguments(step: ActionStep, words: list[str], at: At) -> None:
    """Record the secrets in arguments whose variables the shell of the action replaces."""
    command = step.command([])
    expanded = [_VARIABLE.sub(lambda match: command.variable(match[1] or match[2]) or match[0], word) for word in words]
    record_arguments(expanded, at, step.context)


def _images(step: ActionStep, name: str) -> list[ImageSetting]:
    """Return the images in an input."""
    return referenced_images(step.command([], at=step.input_location(name)), step.items(name), step.context)


def render_task_definition(step: ActionStep) -> None:
    """Record the file that `amazon-ecs-render-task-definition` writes: the task definition with another image."""
    path = f"/home/runner/work/_temp/task-definition-{step.at.line}.json"
    previous = step.context.actions.files.get(step.value("task-definition"), "")
    images = [step.value("image")]
    if previous.startswith('{"containerDefinitions"'):  # another step has set the image of another container
        images = [container["image"] for container in json.loads(previous)["containerDefinitions"]] + images
    text = json.dumps({"containerDefinitions": [{"image": image} for image in images]}, ensure_ascii=False)
    step.context.actions.files = {**step.context.actions.files, path: text}
    step.values["task-definition"] = path


def deploy_to_ecs(step: ActionStep) -> None:
    """Record `amazon-ecs-deploy-task-definition`. Without a service, it only registers the task definition."""
    command = step.command([], at=step.input_location("task-definition"))
    images = task_definitions.find_images(step.value("task-definition"), command, step.context)
    if service := step.value("service"):
        _record(
            step,
            "aws",
            cluster=step.value("cluster", "default"),
            name=service,
            images=images,
            waits="deployment" if step.is_enabled("wait-for-service-stability") else "",
        )
    if step.may_be_enabled("run-task"):
        _record(step, "aws", verb="change", cluster=step.value("cluster", "default"))


def deploy_to_cloud_run(step: ActionStep) -> None:
    """Record `deploy-cloudrun`. The action waits until a new revision of a service is ready."""
    service, job = step.value("service"), step.value("job")
    is_active = bool(service) and not step.is_enabled("no_traffic")
    _record(
        step,
        "gcloud",
        cluster=step.value("project_id"),
        name=service or job,
        images=_images(step, "image"),
        waits="deployment" if is_active else "",
    )


def deploy_to_kubernetes(step: ActionStep) -> None:
    """Record `azure/k8s-deploy`, which applies manifests with other images and waits for the rollout."""
    action = step.value("action", "deploy")
    command = step.command(["kubectl", "apply"], at=step.input_location("images"))
    for path in step.items("manifests"):
        command.words += ["-f", path]
    if namespace := step.value("namespace"):
        command.words += ["--namespace", namespace]
    if action == "reject":
        command.words[1:2] = ["rollout", "undo"]
    settings = step.context.actions.image_settings
    step.context.actions.image_settings = [*settings, *_images(step, "images")]
    cluster.kubectl(command, step.context)
    step.context.actions.image_settings = settings
    if action != "reject":
        words = ["kubectl", "rollout", "status", *(["--namespace", namespace] if namespace else [])]
        cluster.kubectl(step.command(words), step.context)


def deploy_to_nais(step: ActionStep) -> None:
    """Record `nais/deploy`, which has no inputs but reads environment variables."""
    command = step.command([])
    image = command.variable("IMAGE") or command.variable("WORKLOAD_IMAGE")
    images = referenced_images(command, [image], step.context)
    images += assigned_images(command, map(str.strip, command.variable("VAR").split(",")), step.context)
    record_touch(
        step.context,
        step.at,
        "observe" if command.variable("DRY_RUN") == "true" else "deploy",
        "nais",
        cluster=command.variable("CLUSTER"),
        credentials=step.context.secrets_in(command.variable("APIKEY")),
        images=images,
        waits="" if command.variable("WAIT") == "false" else "deployment",
        why=step.why,
    )


def run_over_ssh(step: ActionStep) -> None:
    """Record `appleboy/ssh-action` and similar ones. Their commands run on the server."""
    host = step.value("host") or step.value("remote_host") or step.value("server")
    keys = ("key", "password", "ssh_private_key", "remote_key", "passphrase")
    _record(step, "ssh", *keys, verb="change", cluster=host if "$" not in host else "")


def deploy_to_openshift(step: ActionStep) -> None:
    """Record `bcgov/action-deployer-openshift`, which processes a template with parameters."""
    words = split_words(step.value("parameters"))
    command = step.command(["oc", "process", "-f", step.value("file"), *words], at=step.input_location("parameters"))
    _record_shell_arguments(step, command.words, command.at)
    images = assigned_images(command, words, step.context)
    namespace = step.value("oc_namespace")
    if not images and manifests.runs_no_pods(step.value("file"), command, step.context):
        _record(step, "oc", "oc_token", verb="change", namespace=namespace)
    else:
        _record(step, "oc", "oc_token", namespace=namespace, images=images, waits="deployment")


def run_oc(step: ActionStep) -> None:
    """Record the commands of `bcgov/action-oc-runner`, which run after a login."""
    if namespace := step.value("oc_namespace"):
        step.context.actions.current["namespace"] = namespace
    run_commands("commands")(step)
    if step.value("cronjob"):
        _record(step, "oc", "oc_token", verb="change", namespace=namespace)


def run_cloud_foundry(step: ActionStep) -> None:
    """Record `cloud-gov/cg-cli-tools`. The space is usually named after the environment."""
    words = split_words(step.value("cf_command") or step.value("command").removeprefix("cf "))
    location = step.input_location("cf_command" if step.value("cf_command") else "command")
    _record_shell_arguments(step, ["cf", *words], location)
    if {"push", "run-task", "restage", "restart", "scale"} & set(words[:1]):
        verb = "deploy" if words[0] == "push" else "change"
        _record(step, "cf", "cf_password", verb=verb, environment=step.value("cf_space"))
    elif words:
        interpret(step.command(["cf", *words]), step.context)


def upload_to_cloud_storage(step: ActionStep) -> None:
    """Record `upload-cloud-storage` as `gsutil cp`."""
    interpret(step.command(["gsutil", "cp", step.value("path"), f"gs://{step.value('destination')}"]), step.context)


def deploy_azure_template(step: ActionStep) -> None:
    """Record `azure/bicep-deploy` and `azure/arm-deploy`."""
    operation = (step.value("operation") or step.value("deploymentmode")).lower()
    is_dry_run = {"--what-if", "-w"} & set(step.value("additionalarguments").split())
    verb = "observe" if operation in {"validate", "whatif"} or is_dry_run else "change"
    group = step.value("resource-group-name") or step.value("resourcegroupname")
    _record(step, "az", verb=verb, cluster=group, name=step.value("name") or step.value("deploymentname"))


def deploy_azure_app(step: ActionStep) -> None:
    """Record a deployment to Azure App Service. The default slot is production."""
    slot = step.value("slot-name", "production")
    name = step.value("app-name")
    _record(step, "az", "publish-profile", environment=slot, name=name, images=_images(step, "images"))


def deploy_azure_container_app(step: ActionStep) -> None:
    name = "imagetodeploy" if step.value("imagetodeploy") else "imagetobuild"
    group, app = step.value("resourcegroup"), step.value("containerappname")
    _record(step, "az", "azurecredentials", cluster=group, name=app, images=_images(step, name))


def deploy_stack(step: ActionStep) -> None:
    """Record `aws-cloudformation-github-deploy`."""
    is_plan = step.value("no-execute-changeset", "0") not in {"0", "false"}
    _record(step, "aws", verb="observe" if is_plan else "deploy", cluster=step.value("name"), name=step.value("name"))


def _site(tool: str, secret: str, is_production: Callable[[ActionStep], bool]) -> Callable[[ActionStep], None]:
    """Return a function that records the deployment of a website. Most hosts create a preview by default."""

    def record(step: ActionStep) -> None:
        _record(step, tool, secret, environment="production" if is_production(step) else "preview")

    return record


def _is_netlify_production(step: ActionStep) -> bool:
    branch = step.value("production-branch")
    refs = {f"refs/heads/{branch}", "refs/heads/"}
    return step.may_be_enabled("production-deploy") or (
        bool(branch) and (not step.starts or any(start.ref in refs for start in step.starts))
    )


def _is_no_request(step: ActionStep) -> bool:
    """Return whether the run can be for something else than a pull request."""
    return not step.starts or any(not start.ref.startswith("refs/pull/") for start in step.starts)


def publish_pages(step: ActionStep) -> None:
    """Record a deployment to GitHub Pages, which only hosts static files."""
    if step.is_enabled("preview") or step.is_enabled("dry-run"):
        return
    record_touch(step.context, step.at, "deploy", "github-pages", environment="github-pages", why=step.why)


def run_program(program: str, *inputs: str) -> Callable[[ActionStep], None]:
    """Return a function that records a program with the arguments in the inputs of the action."""

    def record(step: ActionStep) -> None:
        arguments = [word for name in inputs for word in split_words(step.value(name))]
        if arguments[:1] == [program]:
            arguments = arguments[1:]
        command = step.command([program, *arguments], at=step.input_location(*inputs))
        record_arguments(command.words, command.at, step.context)
        interpret(command, step.context)

    return record


def run_commands(name: str) -> Callable[[ActionStep], None]:
    """Return a function that records the shell script in an input."""

    def record(step: ActionStep) -> None:
        if script := step.value(name):
            at = step.input_location(name)
            run_script(script, lambda _: at, step.context)

    return record


def run_wrangler(step: ActionStep) -> None:
    """Record `cloudflare/wrangler-action`, which deploys by default."""
    for line in step.value("command", "deploy").splitlines():
        words = split_words(line)
        if {"deploy", "publish"} & set(words[:2]):
            environment = step.value("environment")
            is_preview = words[:1] == ["pages"] and any(word.startswith("--branch") for word in words)
            _record(step, "wrangler", "apitoken", environment=environment or ("preview" if is_preview else ""))
        elif words:
            interpret(step.command(["wrangler", *words]), step.context)


def run_terraform(verb: str) -> Callable[[ActionStep], None]:
    """Return a function that records Terraform. The workspace is usually named after the environment."""

    def record(step: ActionStep) -> None:
        words = ["terraform", f"-chdir={step.value('path', '.')}", "apply"]
        words += [f"-var-file=/workspace/{path}" for path in step.items("var_file")]
        values = terraform_variables.parse_values(step.value("variables")) or {}
        words += [f"-var={name}={value}" for name, value in values.items()]
        command = step.command(words, at=step.input_location("variables"))
        images = terraform_variables.find_images(command, step.context) if step.tool == "terraform-apply" else []
        _record(
            step, "terraform", verb="deploy" if images else verb, environment=step.value("workspace"), images=images
        )

    return record


def run_pulumi(step: ActionStep) -> None:
    """Record `pulumi/actions`. The stack is usually named after the environment."""
    verb = {"up": "change", "update": "change", "destroy": "change", "preview": "observe"}.get(step.value("command"))
    if verb or "$" in step.value("command"):
        _record(step, "pulumi", verb=verb or "change", environment=step.value("stack-name").rpartition("/")[2])


ACTIONS = {
    "aws-actions/amazon-ecs-render-task-definition": render_task_definition,
    "aws-actions/amazon-ecs-deploy-task-definition": deploy_to_ecs,
    "aws-actions/aws-cloudformation-github-deploy": deploy_stack,
    "google-github-actions/deploy-cloudrun": deploy_to_cloud_run,
    **dict.fromkeys(
        ("google-github-actions/deploy-appengine", "google-github-actions/deploy-cloud-functions"),
        lambda step: _record(step, "gcloud", cluster=step.value("project_id"), name=step.value("name")),
    ),
    "google-github-actions/upload-cloud-storage": upload_to_cloud_storage,
    "azure/k8s-deploy": deploy_to_kubernetes,
    **dict.fromkeys(("azure/bicep-deploy", "azure/arm-deploy"), deploy_azure_template),
    **dict.fromkeys(("azure/webapps-deploy", "azure/functions-action"), deploy_azure_app),
    "azure/container-apps-deploy-action": deploy_azure_container_app,
    "azure/cli": run_commands("inlinescript"),
    **dict.fromkeys(("nais/deploy/actions/deploy", "nais/deploy"), deploy_to_nais),
    **dict.fromkeys(
        (
            "appleboy/ssh-action",
            "appleboy/scp-action",
            "easingthemes/ssh-deploy",
            "burnett01/rsync-deployments",
            "samkirkland/ftp-deploy-action",
        ),
        run_over_ssh,
    ),
    "bcgov/action-deployer-openshift": deploy_to_openshift,
    "bcgov/action-oc-runner": run_oc,
    "cloud-gov/cg-cli-tools": run_cloud_foundry,
    "cloudflare/wrangler-action": run_wrangler,
    "pulumi/actions": run_pulumi,
    "helmfile/helmfile-action": run_program("helmfile", "helmfile-args"),
    "serverless/github-action": run_program("serverless", "args"),
    "clowdhaus/argo-cd-action": run_program("argocd", "command", "options"),
    "actions-hub/kubectl": run_program("kubectl", "args"),
    "amondnet/vercel-action": _site(
        "vercel", "vercel-token", lambda step: "--prod" in step.value("vercel-args") + step.value("now-args")
    ),
    "nwtgck/actions-netlify": _site("netlify", "netlify-auth-token", _is_netlify_production),
    "firebaseextended/action-hosting-deploy": _site(
        "firebase", "firebaseserviceaccount", lambda step: step.value("channelid") == "live"
    ),
    "azure/static-web-apps-deploy": _site("az", "azure_static_web_apps_api_token", _is_no_request),
    "cloudflare/pages-action": _site("wrangler", "apitoken", _is_no_request),
    **dict.fromkeys(
        ("actions/deploy-pages", "peaceiris/actions-gh-pages", "jamesives/github-pages-deploy-action"), publish_pages
    ),
    **dict.fromkeys(("nick-fields/retry", "nick-invision/retry"), run_commands("command")),
    "mathiasvr/command-output": run_commands("run"),
    **dict.fromkeys(("bcgov/action-test-and-analyse", "bcgov/action-test-and-analyse-java"), run_commands("commands")),
    **dict.fromkeys(("dflook/terraform-apply", "dflook/terraform-destroy"), run_terraform("change")),
    "dflook/terraform-plan": run_terraform("observe"),
}
