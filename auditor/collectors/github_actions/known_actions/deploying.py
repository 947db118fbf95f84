"""Actions that change clusters, clouds and servers.

Each one is recorded as the program that has the same effect, such as `aws` or `kubectl`.
"""

import json
import re
from contextlib import suppress
from typing import Any

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import nested
from auditor.analysis.steps.commands.migrations.indirect_migrations import (
    record_named_migration,
    record_server_migrations,
)
from auditor.analysis.steps.credentials.leaked_secrets import record_arguments
from auditor.analysis.steps.effects.deployments import (
    assigned_images,
    record_touch,
    referenced_images,
)
from auditor.analysis.steps.files import manifests
from auditor.analysis.steps.files.manifests import runs_only
from auditor.analysis.tools.effects import known_environment
from auditor.collectors.github_actions.known_actions.running import record_script, record_scripts
from auditor.collectors.github_actions.known_actions.step import ActionStep, mask_expressions
from auditor.model.facts.actions import ImageSetting
from auditor.model.place import At
from auditor.readers.text.references import split_words

_VARIABLE = re.compile(r"\$(?:(\w+)|\{(\w+)\})")
_VALUES_INPUT = "with.values"
"""The name under which a command reads the input `values` as a file."""
_OVERRIDE = re.compile(r"(?m)^(\w+): +")
_PARAMETER = re.compile(r"(?<![^\s,])[\w.-]+=[^\s,]+")


def record_change(
    step: ActionStep, tool: str, *secret_inputs: str, verb: str = "deploy", environment: str = "", **details: Any
) -> None:
    """Record a change, with the secret in one of the inputs or that of an earlier login."""
    credentials = step.secrets_in(*secret_inputs) or step.context.login_credentials()
    details |= {"environment": known_environment(environment), "credentials": credentials}
    record_touch(step.context, step.at, verb, tool, why=step.why, program=step.name, **details)


def _record_shell_arguments(step: ActionStep, words: list[str], at: At) -> None:
    """Record the secrets in arguments whose variables the shell of the action replaces."""
    command = step.command([])
    expanded = [_VARIABLE.sub(lambda match: command.variable(match[1] or match[2]) or match[0], word) for word in words]
    record_arguments(expanded, at, step.context)


def find_images(step: ActionStep, name: str) -> list[ImageSetting]:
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
    step.context.actions.sets_task_command |= bool(step.value("command"))
    step.values["task-definition"] = path


def deploy_to_ecs(step: ActionStep) -> None:
    """Record `amazon-ecs-deploy-task-definition`. Without a service, it only registers the task definition."""
    command = step.command([], at=step.input_location("task-definition"))
    from auditor.analysis.tools.hooks.clouds import task_definitions

    images = task_definitions.find_images(step.value("task-definition"), command, step.context)
    if step.may_be_enabled("run-task"):  # the task starts before the service is updated
        words = ["aws", "ecs", "run-task", "--task-definition", step.value("task-definition")]
        words += ["--wait"] if step.may_be_enabled("wait-for-task-stopped") else []
        words += ["--overrides", overrides] if (overrides := step.value("run-task-container-overrides")) else []
        record_named_migration(step.command(words), step.context)
    if service := step.value("service"):
        record_change(
            step,
            "aws",
            cluster=step.value("cluster", "default"),
            name=service,
            images=images or [manifests.unknown_setting(step.value("task-definition"), command)],
            platform="containers",
            waits="deployment" if step.is_enabled("wait-for-service-stability") else "",
        )
    if step.may_be_enabled("run-task"):
        record_change(step, "aws", verb="change", cluster=step.value("cluster", "default"))
        task_definitions.note_task(images, step.at, step.context)


def deploy_to_cloud_run(step: ActionStep) -> None:
    """Record `deploy-cloudrun`. The action waits until a new revision of a service is ready."""
    service, job, file, project = map(step.value, ("service", "job", "metadata", "project_id"))
    flagged = options.parse(split_words(step.value("flags")), frozenset({"--image"})).all("--image")
    images = find_images(step, "image") + referenced_images(step.command([]), flagged, step.context)
    if file:
        command = step.command([], at=step.input_location("metadata"))
        images = manifests.find_images(file, command, step.context)
    elif not (images or step.value("source")) and step.first_value("revision_traffic", "tag_traffic"):
        is_earlier = step.value("revision_traffic") and "LATEST" not in step.value("revision_traffic")
        verb = "rollback" if is_earlier else "change"
        record_change(step, "gcloud", verb=verb, cluster=project, name=service)
        return
    waits = "deployment" if (service or file) and "--async" not in step.value("flags").split() else ""
    platform = "task" if job and not service else "source"
    if platform == "task":
        flags = [*step.items("flags"), *(["--wait"] if step.is_enabled("wait") else [])]
        flags += ["--image", step.value("image")] if step.value("image") else []
        record_named_migration(step.command(["gcloud", "run", "jobs", "deploy", job, *flags]), step.context)
    details: dict[str, Any] = {"waits": waits, "platform": platform, "builds_image": bool(step.value("source"))}
    record_change(step, "gcloud", cluster=project, name=service or job, images=images, **details)


def deploy_to_kubernetes(step: ActionStep) -> None:
    """Record `azure/k8s-deploy`, which applies manifests with other images and waits for the rollout."""
    action = step.value("action", "deploy")
    command = step.command(["kubectl", "apply"], at=step.input_location("images"))
    for path in step.items("manifests"):
        command.words += ["-f", path]
    target = step.fill_words("--namespace={namespace} --context={name}")  # `name`: of a private cluster
    command.words += target
    if action == "reject":
        command.words[1:2] = ["rollout", "undo"]
    settings = step.context.actions.image_settings
    step.context.actions.image_settings = [*settings, *find_images(step, "images")]
    from auditor.analysis.tools.hooks.kubectl.cluster import kubectl

    kubectl(command, step.context)
    step.context.actions.image_settings = settings
    if action != "reject":
        kubectl(step.command(["kubectl", "rollout", "status", *target]), step.context)


def install_chart(step: ActionStep) -> None:
    """Record `deliverybot/helm`. It passes `values` as a file after `value-files`, and appends a `track` to the release."""
    release, track = step.value("release"), step.value("track", "stable")
    release = release if track == "stable" else f"{release}-{track}"
    words = ["--namespace", step.value("namespace"), *(["--dry-run"] if step.is_enabled("dry-run") else [])]
    if step.value("task") == "remove":
        step.run(["helm", "uninstall", release, *words])
        return
    names = step.value("value-files").strip()
    with suppress(ValueError):
        names = ",".join(map(str, json.loads(names))) if names.startswith("[") else names
    words += ["--values", names] if names else []
    if values := step.value("values"):
        step.context.actions.files = {**step.context.actions.files, _VALUES_INPUT: values}
        words += ["--values", _VALUES_INPUT]
    step.run(["helm", "upgrade", release, step.value("chart"), "--install", "--wait", *words])


def deploy_to_nais(step: ActionStep) -> None:
    """Record `nais/deploy`, which has no inputs but reads environment variables."""
    command = step.command([])
    image = command.variable("IMAGE") or command.variable("WORKLOAD_IMAGE")
    images = referenced_images(command, [image], step.context)
    images += assigned_images(command, map(str.strip, command.variable("VAR").split(",")), step.context)
    resources = [name.strip() for name in command.variable("RESOURCE").split(",") if name.strip()]
    verb = "change" if runs_only(set(), resources, command, step.context) else "deploy"
    record_touch(
        step.context,
        step.at,
        "observe" if command.variable("DRY_RUN") == "true" else verb,
        "nais",
        cluster=command.variable("CLUSTER"),
        credentials=step.context.secrets_in(command.variable("APIKEY")),
        images=images if verb == "deploy" else [],
        waits="" if command.variable("WAIT") == "false" or verb == "change" else "deployment",
        why=step.why,
    )


def deploy_to_openshift(step: ActionStep) -> None:
    """Record `bcgov/action-deployer-openshift`, which processes a template with parameters."""
    words = split_words(step.value("parameters"))
    command = step.command(["oc", "process", "-f", step.value("file"), *words], at=step.input_location("parameters"))
    _record_shell_arguments(step, command.words, command.at)
    images = assigned_images(command, words, step.context)
    namespace = step.value("oc_namespace")
    if not images and manifests.runs_no_pods(step.value("file"), command, step.context):
        record_change(step, "oc", "oc_token", verb="change", namespace=namespace)
    else:
        record_change(step, "oc", "oc_token", namespace=namespace, images=images, waits="deployment")


def run_oc(step: ActionStep) -> None:
    """Record the commands of `bcgov/action-oc-runner`, which run after a login."""
    if namespace := step.value("oc_namespace"):
        step.context.actions.current["namespace"] = namespace
    count = len(step.context.actions.touches)
    record_scripts(step, "commands")
    _complete_changes(step, count, "oc_token")
    if step.value("cronjob"):
        record_change(step, "oc", "oc_token", verb="change", namespace=namespace)


def run_cloud_foundry(step: ActionStep) -> None:
    """Record `cloud-gov/cg-cli-tools`, which runs `cf push` by default. The space is usually named after the
    environment."""
    script = step.value("command") or f"cf {step.value('cf_command', 'push')}"
    words, location = split_words(script), step.input_location("command", "cf_command")
    count = len(step.context.actions.touches)
    is_single_command = words[:1] == ["cf"] and " cf " not in " ".join(words)
    if is_single_command and {"run-task", "restage", "restart", "scale"} & set(words[1:2]):
        _record_shell_arguments(step, words, location)
        record_change(step, "cf", verb="change")
        record_server_migrations(nested.evaluate_script(step.command([]), script, step.context), step.context)
    else:
        record_script(step, script, location)
    _complete_changes(step, count, "cf_password", step.value("cf_space"))


def _complete_changes(step: ActionStep, count: int, secret_input: str, environment: str = "") -> None:
    """Add the login of an action to the changes of its commands. `count`: the number of earlier changes."""
    touches, credential = step.context.actions.touches, "".join(step.secrets_in(secret_input)[:1])
    added, touches[count:] = touches[count:], []
    for touch in added:
        completed = replace(
            touch, credential=credential, environment=touch.environment or known_environment(environment)
        )
        if completed not in touches:
            touches.append(completed)


def deploy_azure_template(step: ActionStep) -> None:
    """Record `azure/bicep-deploy` and `azure/arm-deploy`."""
    operation = step.first_value("operation", "deploymentmode").lower()
    is_dry_run = {"--what-if", "-w"} & set(step.value("additionalarguments").split())
    verb = "observe" if operation in {"validate", "whatif"} or is_dry_run else "change"
    group = step.first_value("resource-group-name", "resourcegroupname")
    record_change(step, "az", verb=verb, cluster=group, name=step.first_value("name", "deploymentname"))


def deploy_azure_container_app(step: ActionStep) -> None:
    name = "imagetodeploy" if step.value("imagetodeploy") else "imagetobuild"
    group, app = step.value("resourcegroup"), step.value("containerappname")
    images = find_images(step, name)
    if not images and (file := step.value("yamlconfigpath")):
        images = [manifests.unknown_setting(file, step.command([], at=step.input_location("yamlconfigpath")))]
    record_change(
        step, "az", "azurecredentials", cluster=group, name=app, images=images, platform="source", waits="deployment"
    )


def deploy_stack(step: ActionStep) -> None:
    """Record `aws-cloudformation-github-deploy`."""
    is_plan = step.value("no-execute-changeset").lower() in {"1", "true"} or step.value("mode") == "create-only"
    command, name = step.command([], at=step.input_location("parameter-overrides")), step.value("name")
    from auditor.analysis.tools.hooks.clouds import cloudformation
    from auditor.analysis.tools.hooks.terraform import terraform_variables

    images = []
    for word in _list_overrides(step):
        key, _, value = word.partition("=")
        image = terraform_variables.variable_setting(key, value, word, command, step.context) if value else None
        images += [image] if image is not None else assigned_images(command, [word], step.context)
    is_task = cloudformation.runs_only_on_schedule(step.value("template"), command, step.context)
    if is_plan:
        record_change(step, "aws", verb="observe", cluster=name, name=name)
    else:
        platform = "task" if is_task and images else "other"
        record_change(step, "aws", cluster=name, name=name, images=images, platform=platform, waits="deployment")


def _list_overrides(step: ActionStep) -> list[str]:
    """Return the parameters of a stack as `NAME=VALUE`. The input can also be a YAML mapping, and quote its values."""
    text = _OVERRIDE.sub(r"\1=", step.value("parameter-overrides"))
    return [text[each.start() : each.end()] for each in _PARAMETER.finditer(mask_expressions(text))]


def run_terraform(step: ActionStep) -> None:
    """Record Terraform with the effect of the row. The workspace is usually named after the environment. A plan is the
    build of infrastructure."""
    from auditor.analysis.tools.hooks.terraform import terraform_images, terraform_modules, terraform_variables

    words = ["terraform", f"-chdir={step.value('path', '.')}", "apply"]
    words += [f"-var-file=/workspace/{path}" for path in step.items("var_file")]
    values = terraform_variables.parse_values(step.value("variables")) or {}
    words += [f"-var={name}={value}" for name, value in values.items()]
    command = step.command(words, at=step.input_location("variables"))
    images = terraform_variables.find_images(command, step.context) if step.tool.endswith("-apply") else []
    folder = step.value("path", ".")
    module = terraform_modules.read_module(folder, step.context.workspace)
    if step.tool.endswith("-apply") and not (images or step.value("target") or step.is_enabled("destroy")):
        images = terraform_images.find_module_images(module, folder, step.command(words, at=step.at), step.context)
        terraform_modules.note_package(module, step.at, step.context)
    record_change(
        step,
        "terraform",
        verb="deploy" if images else step.rule.effect,
        environment=step.value("workspace"),
        images=images,
        waits=module.find_waiting() if images else "",
    )
    if step.rule.effect == "observe":
        step.record_check("build")


def run_pulumi(step: ActionStep) -> None:
    """Record `pulumi/actions`. The stack is usually named after the environment."""
    verb = {"up": "change", "update": "change", "destroy": "change", "preview": "observe"}.get(step.value("command"))
    if verb or "$" in step.value("command"):
        record_change(step, "pulumi", verb=verb or "change", environment=step.value("stack-name").rpartition("/")[2])
    if step.value("command") in {"up", "update"}:
        from auditor.analysis.tools.hooks.terraform.pulumi_images import note_program_images, parse_config_map

        config = parse_config_map(step.value("config-map"))
        note_program_images(step.value("work-dir") or ".", step.items("target"), config, step.at, step.context)
