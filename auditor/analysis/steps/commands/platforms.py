"""Determine what a cloud client deploys, which images it sets, and whether it waits for the result."""

from __future__ import annotations

import functools
from collections.abc import Mapping
from contextlib import suppress
from itertools import pairwise
from pathlib import Path
from typing import Literal

import msgspec

from auditor.analysis.steps import options
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.steps.files import manifests
from auditor.analysis.steps.images.images import (
    SKIPPED_PUSH,
    UNNAMED_IMAGE,
    record_build,
    record_builds,
    record_push,
    record_unnamed_push,
)
from auditor.analysis.tools.hooks.docker.cloud_registries import find_azure_host
from auditor.analysis.tools.hooks.kubectl.progressive_delivery import may_have_rollouts
from auditor.analysis.vocabulary.purposes import find_action_tool
from auditor.model.facts.actions import ImageSetting, Platform, Trace
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split
from auditor.readers.text.references import split_words
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.word_lists import load_table
from auditor.words import clip

_OPTIONS = frozenset({"--cli-input-json", "--task-definition", "--version", "--config-file"})
_WAITERS = compile_lazily(
    r"services-stable|deployment-successful|environment-updated|function-(?:updated|active)(?:-v2)?"
    r"|published-version-active|stack-(?:create|update)-complete"
)
_STATIC_SITE = compile_lazily(r"(?i)/.*\bstatic-(?:assets|files|(?:web)?site)\b|gh-deploy|gh-pages|github-pages")
"""Actions that upload files, which are served as soon as they are written."""
_UPLOADS_SITE = compile_lazily(
    r"(?:cdn|pages|static) (?:deploy|publish|sync|upload) (?:\S*/)?(?:_site|build|dist|out|public)/?(?!\S)"
    r"(?!.*--(?:async|detach|no-wait))"
)
"""Arguments with which any tool uploads the built folder of a static site."""
_NAMES_IMAGE = compile_lazily(r"docker|container|image")
_BUILD_TOOL = compile_lazily(r"(?:\./)?(gradle|mvn)w?")
_WAITING_INPUT = compile_lazily(
    r"atomic|(?:helm[-_])?wait(?:[-_](?:for|until))?"
    r"(?:[-_]?(?:completion|deploy|deployment|finish|healthy|ready|rollout|service[-_]stability|stable|success))?"
)
_PARAMETER = compile_lazily(r"ParameterKey=(\w+),ParameterValue=")
_BUILDER_OPTIONS = frozenset({"--access-token", "--app", "--config", "--cwd", "--environment", "-a", "-c", "-e", "-t"})
_PUSHED_IMAGE = compile_lazily(r'(?m)^[ \t-]*docker push "?([^\s"]+)"?[ \t]*$')
_MAY_CHECK_IMAGE = compile_lazily(r"attest|cosign|notation|provenance|sbom|\bmake |\.sh\b")
_CHECK_PROJECT = compile_lazily(r"(?i:(?<![a-z])(?:check(?!out)|e2e|lint|migrat|scan|test|unit))|Lint|Migrat|Test")
_FLY_IMAGE = compile_lazily(r"(?m)^[ \t]*image[ \t]*=")
_FLY_APP = compile_lazily(r"""(?m)^app[ \t]*=[ \t]*["']([\w-]+)""")
_WRANGLER_BUILD = compile_lazily(r"""(?m)^[^#/\n]{0,200}\bimage"? *[=:] *["'][^"'\n]{0,200}[Dd]ockerfile""")
_DOCKER_PLATFORM = compile_lazily(r"(?i)default_platform:.*docker")
_REGISTERED_TASK = "registered task"
"""Key in `Actions.current` after the job has registered a task definition."""
_SCHEDULES = frozenset({"events put-targets", "scheduler create-schedule", "scheduler update-schedule"})
_SAM_TEMPLATE = frozenset({"--template", "--template-file", "-t"})
_SAM_BUILD = compile_lazily(r"(?m)^ {1,40}Docker(?:Context|file):")
_AZD_CONTAINERS = compile_lazily(r"""(?m)^[ \t]+host:[ \t]*["']?(?:aks|containerapp)\b""")


class Target(msgspec.Struct, frozen=True):
    """A row of platforms.yaml."""

    platform: Platform = "other"
    waits: str = ""
    deploys: bool = False
    action: bool = False

    def waiting(self, words: list[str]) -> Literal["", "deployment", "unknown"]:
        """Return what a command with these words waits for, as in `Touch.waits`."""
        rule, _, names = self.waits.partition(" ")
        given = {*words, *(f"{option}={value}" for option, value in pairwise(words))}
        is_set = any({name, f"{name}=true"} & given and f"{name}=false" not in given for name in names.split())
        waits = {"always": True, "never": False, "unless": not is_set, "with": is_set}.get(rule)
        return "unknown" if waits is None else "deployment" if waits else ""


@functools.cache
def _targets() -> dict[str, Target]:
    return msgspec.convert(load_table(Path(__file__).with_name("platforms.yaml")), dict[str, Target], strict=False)


def find_action_target(action: str) -> Target:
    """Return what is known about an action, from its full name or else the tool after which it is named."""
    name = action.partition("@")[0].lower()
    if name in _targets():
        return _targets()[name]
    if _STATIC_SITE.search(name):
        return Target("source", "always")
    if "docker-stack" in name:
        return Target("other", "unknown")
    return Target() if _NAMES_IMAGE.search(name) else find_target(find_action_tool(name), [])


def find_target(program: str, arguments: list[str]) -> Target:
    """Return what is known about a command. Options before the subcommand are assumed to have a value."""
    first = 0
    while first < len(arguments) and arguments[first].startswith("-"):
        first += 1 if "=" in arguments[first] else 2
    words = [
        program.removeprefix("./vendor/bin/").removeprefix("vendor/bin/"),
        *(word for word in arguments[first:] if word not in {"alpha", "beta"}),
    ]
    phrases = [" ".join(words[:length]) for length in range(5, 0, -1)]
    if builder := _BUILD_TOOL.fullmatch(program):  # a goal can follow other goals
        phrases = [f"{builder[1]} {word}" for word in arguments]
    default = Target("source", "always") if _UPLOADS_SITE.match(" ".join(words[1:])) else Target()
    return next((_targets()[phrase] for phrase in phrases if phrase in _targets()), default)


def waits_for_deployment(command: Command, words: list[str]) -> bool:
    """Return whether a command waits for an earlier deployment, such as `aws ecs wait services-stable`."""
    if command.name == "aws":
        return words[1:2] == ["wait"] and _WAITERS.fullmatch("".join(words[2:3])) is not None
    return command.name == "az" and "wait" in words[:4] and bool({"--created", "--updated"} & set(command.words))


def note_changed_service(command: Command, service: str, context: JobContext) -> None:
    """Remember a service of a cloud that the job changes."""
    context.actions.changed_services.add(f"{command.name} {service}")


def note_waiting_inputs(action: str, inputs: Mapping[str, str], at: At, context: JobContext) -> None:
    """Note whether an unknown action waits, if it has a row in platforms.yaml or an input such as `wait` or `atomic`."""
    values = {value.lower() for name, value in inputs.items() if _WAITING_INPUT.fullmatch(name)}
    if "true" in values and not may_have_rollouts(context.workspace):
        context.actions.clues.setdefault(at, Clues()).waits = "deployment"
    elif values == {"false"} and "atomic" not in inputs:
        context.actions.clues.setdefault(at, Clues()).waits = ""
    elif (target := find_action_target(action)).waits:
        words = [word for name, value in inputs.items() if value for word in (name, f"{name}={value.lower()}")]
        is_computed = any("$" in value and name in target.waits for name, value in inputs.items())
        context.actions.clues.setdefault(at, Clues()).waits = "unknown" if is_computed else target.waiting(words)


def note_polling(command: Command, context: JobContext) -> None:
    """Mark it as unknown whether the earlier deployments with a client wait, because a loop reads a state with it."""
    touches = context.actions.touches
    for index, touch in enumerate(touches):
        if touch.verb == "deploy" and not touch.waits and touch.tool.partition(" ")[0] == command.name:
            touches[index] = msgspec.structs.replace(touch, waits="unknown")


def note_swap(command: Command, words: list[str], context: JobContext) -> None:
    """Record that a swap in Azure App Service waits for the earlier deployment to its slot. It fails unless all instances
    respond."""
    if words[2:4] != ["slot", "swap"] or command.weakness:
        return
    slot = options.parse(command.words, frozenset({"--slot", "-s"})).last("--slot", "-s")
    touches = context.actions.touches
    for index, touch in enumerate(touches):
        has_slot = slot in context.actions.clues.get(touch.at, Clues()).arguments
        if has_slot and (touch.verb, touch.tool, touch.waits) == ("deploy", "az", ""):
            touches[index] = msgspec.structs.replace(touch, waits="deployment")


def record_remote_build(command: Command, words: list[str], context: JobContext) -> bool:
    """Record the image that a cloud service or Skaffold builds. Return whether the command has no other effect."""
    if command.name in {"fly", "flyctl"}:
        return _record_fly_build(command, context)
    if command.name == "skaffold" and words[:1] == ["build"]:
        _record_skaffold_build(command, context)
        return True
    if command.name == "aws" and words[:2] == ["codebuild", "start-build"]:
        _record_codebuild(command, context)
    if [command.name, *words[:2]] not in (["gcloud", "builds", "submit"], ["az", "acr", "build"]):
        return False
    arguments = options.parse(command.words[1:], frozenset({"--image", "--pack", "--registry", "--tag", "-r", "-t"}))
    images = arguments.all("--image", "--tag", "-t")
    images += [part[6:] for part in arguments.last("--pack").split(",") if part.startswith("image=")]
    if (registry := arguments.last("--registry", "-r")) and command.name == "az":
        host = find_azure_host(registry, command)
        images = [
            image if ".azurecr.io/" in image or image.startswith(f"{host}/") else f"{host}/{image}" for image in images
        ]
    if images:
        record_builds(command, images, context, pushes=not arguments.has("--no-push"))
    elif command.name == "gcloud":
        _record_unread_build(command, context)
    return bool(images) or command.name == "gcloud"


def _record_unread_build(command: Command, context: JobContext) -> None:
    """Record the steps of Cloud Build that are unknown. The known ones are evaluated like the tasks of a Makefile."""
    if not command.started_count:
        context.add_unknown_command(clip(" ".join(command.words)), command.at)
    touches = context.actions.touches
    is_explained = context.actions.publishes or (touches and not any(touch.images for touch in touches))
    if not (command.is_expanded or (command.started_count and is_explained)):
        reason = "Cloud Build can push an image, and not all of its steps were evaluated"
        context.mark_unknown(("publishes",), reason, command.at, "Build the image in the pipeline.")


def _record_fly_build(command: Command, context: JobContext) -> bool:
    """Record `flyctl deploy --build-only`. Return False for other commands."""
    arguments = options.parse(command.words[1:], _BUILDER_OPTIONS | {"--image-label"})
    if not arguments.is_on("--build-only"):
        return False
    app = arguments.last("--app", "-a") or "".join(_read_fly_apps(arguments, context)[:1]) or "${FLY_APP}"
    tag = arguments.last("--image-label") or "deployment-${ID}"
    record_builds(command, [f"registry.fly.io/{app}:{tag}"], context, pushes=arguments.is_on("--push"))
    return True


def _record_skaffold_build(command: Command, context: JobContext) -> None:
    """Record `skaffold build`. Without `--push`, its configuration and the current cluster decide whether it pushes."""
    arguments, text = options.parse(command.words[1:], frozenset()), clip(" ".join(command.words))
    if arguments.is_on("--dry-run") or "--push=false" in command.words:
        return
    context.actions.may_have_digest |= arguments.has("--file-output", "--quiet", "-q")
    if arguments.is_on("--push"):
        record_unnamed_push(command, context)
    elif not context.actions.has_own_cluster:
        message = f"`{text}` may push an image that is not specified in the pipeline"
        context.add_unknown_effect(message, command.at, text, "push")


def _record_codebuild(command: Command, context: JobContext) -> None:
    """Record the images that the build specification of AWS CodeBuild pushes. They are unknown if it may check them."""
    arguments = options.parse(command.words, frozenset({"--buildspec-override", "--project-name"}))
    name = arguments.last("--buildspec-override")
    try:
        text = context.workspace.text(name or "buildspec.yml", {}) or ""
        is_used = bool(name) or _uses_default_specification(arguments.last("--project-name"), context)
    except Unreadable as trouble:
        context.mark_unknown(("publishes",), trouble.reason, command.at)
        return
    images = dict.fromkeys(split(reference)[0] for reference in _PUSHED_IMAGE.findall(text))
    if images and is_used and not _MAY_CHECK_IMAGE.search(text):
        for image in images:  # the variables in their tags are not evaluated
            record_build(context, image, [], command.at, pushes=True)
    elif "docker push" in text or "--push" in text:
        reason = "AWS CodeBuild can push an image, and its commands are not evaluated"
        context.mark_unknown(("publishes",), reason, command.at, "Build the image in the pipeline.")


def _uses_default_specification(project: str, context: JobContext) -> bool:
    """Return whether nothing suggests that a project of AWS CodeBuild has its own specification. Raises Unreadable."""
    root = context.workspace.folder(".")
    return root is not None and len(list(root.glob("*buildspec*"))) == 1 and not _CHECK_PROJECT.search(project)


def _read_fly_apps(arguments: options.Options, context: JobContext) -> list[str]:
    with suppress(Unreadable):
        return _FLY_APP.findall(context.read_text(arguments.last("--config", "-c") or "fly.toml", {}) or "")
    return []


def note_preparation(command: Command, words: list[str], context: JobContext) -> None:
    """Record what a later deployment runs: a task definition of Amazon ECS, or an image for Heroku, Kamal or Lightsail."""
    arguments = options.parse(command.words[1:], _OPTIONS | {"-a", "--app", "-c", "--container-definitions", "--image"})
    if command.name == "aws" and words[:2] == ["lightsail", "push-container-image"]:
        record_push(command, arguments.last("--image") or UNNAMED_IMAGE, context)
    if command.name == "aws" and words[:2] == ["ecs", "register-task-definition"]:
        from auditor.analysis.tools.hooks.clouds import task_definitions

        definition = arguments.last("--container-definitions") or arguments.last("--cli-input-json")
        context.actions.task_images = task_definitions.find_registered_images(definition, command, context)
        context.actions.current[_REGISTERED_TASK] = command.name
    is_scheduled = _REGISTERED_TASK in context.actions.current and " ".join(words[:2]) in _SCHEDULES
    if command.name == "aws" and (is_scheduled or words[:2] == ["ecs", "run-task"]):
        from auditor.analysis.tools.hooks.clouds.task_definitions import note_task

        images = context.actions.task_images
        note_task(images, images[0].at if images else command.at, context)
    if command.name == "heroku" and words[:1] == ["container:push"]:
        image = "/".join(["registry.heroku.com", arguments.last("-a", "--app") or "${HEROKU_APP}", *words[1:2]])
        record_build(context, image, ["latest"], command.at, pushes=True)
    skips_push = arguments.has("--skip-push", "--skip_push", "-P")
    builds = words[:1] in (["deploy"], ["redeploy"], ["setup"]) and not skips_push
    if command.name == "kamal" and skips_push:
        context.actions.current[SKIPPED_PUSH] = command.name
    if command.name == "kamal" and (
        builds or words[:1] == ["push"] or words[:2] in (["build", "push"], ["build", "deliver"])
    ):
        from auditor.analysis.tools.hooks.kamal import kamal_settings

        if any("$" in word for word in options.parse(command.words, kamal_settings.OPTIONS).positional):
            context.actions.current[SKIPPED_PUSH] = command.name
        try:
            settings = kamal_settings.read_settings(command, context)
        except Unreadable:
            settings = kamal_settings.Settings()
        if settings.problem:
            context.mark_unknown(("publishes",), settings.problem, command.at, "Correct the YAML syntax of the file.")
        tag = arguments.last("--version") or command.variable("VERSION")
        tag = tag or ("${{ github.sha }}" if "github.sha" in context.tag_variables else "")
        count = len(context.actions.publishes)
        record_build(context, settings.image or UNNAMED_IMAGE, [tag] if tag else [], command.at, pushes=True)
        if password := kamal_settings.find_password(settings, command, context):
            pushed = context.actions.publishes[count:]
            context.actions.publishes[count:] = [msgspec.structs.replace(each, credential=password) for each in pushed]


def note_default_target(command: Command, context: JobContext) -> None:
    """Add the app in the configuration file of Fly.io to the clues of a deployment that names none."""
    if command.name not in {"fly", "flyctl"}:
        return
    arguments = options.parse(command.words, _BUILDER_OPTIONS)
    if not arguments.has("--app", "-a"):
        context.actions.clues.setdefault(command.at, Clues()).settings += _read_fly_apps(arguments, context)


def builds_image(program: str, words: list[str], at: At, context: JobContext) -> bool:
    """Return whether a deployment without an option for images builds one. `words`: all arguments. If the configuration
    of the program is unreadable, the images of the job become unknown."""
    try:
        return _has_build(program, words, at, context)
    except Unreadable as error:
        if program in {"fly", "flyctl"}:  # it builds by default
            return True
        reason = f"`{program}` may build an image, and its configuration was not read: {error.reason}"
        context.mark_unknown(("publishes",), reason, at, "Build and push the image in an earlier step.")
        return False


def _has_build(program: str, words: list[str], at: At, context: JobContext) -> bool:
    """Return whether the arguments or the configuration of a deployment show a build. Raises Unreadable."""
    from auditor.analysis.tools.hooks.clouds import serverless_images

    arguments = options.parse(words, _BUILDER_OPTIONS)
    verb = next((word for name, word in pairwise(arguments.positional) if name.rpartition("/")[2] == program), "")
    file = arguments.last("--config", "-c")
    if program in serverless_images.PROGRAMS:
        return serverless_images.builds_image(words, context)
    if (program, verb) == ("railway", "up") and any(word.startswith(("--service", "-s")) for word in words):
        # The settings of the service select its folder.
        return context.workspace.has_dockerfile()
    if program == "dokku/github-action" or (program, verb) == ("railway", "up"):
        return context.workspace.path("Dockerfile") is not None
    if (program, verb) == ("eb", "deploy") or ("/" in program and "beanstalk" in program):
        return _builds_on_beanstalk(context)
    if program == "cdk" or ("/" in program and find_action_tool(program) == "cdk"):
        from auditor.analysis.tools.hooks.clouds import cdk_images

        return cdk_images.read_application(at, context)
    if (program, verb) == ("sam", "deploy"):
        names = options.parse(words, _SAM_TEMPLATE).all(*sorted(_SAM_TEMPLATE)) or ["template.yaml", "template.yml"]
        return any(_SAM_BUILD.search(context.read_text(name, {}) or "") for name in names)
    if program == "trigger.dev":  # without a registry of its own, the job only provides source code
        return any(login.target == "registry" for login in context.actions.logins)
    if program == "sst":
        from auditor.analysis.tools.hooks import sst

        return sst.builds_image(context)
    if program == "wrangler":
        names = [file] if file else ["wrangler.toml", "wrangler.jsonc", "wrangler.json"]
        return any(_WRANGLER_BUILD.search(context.read_text(name, {}) or "") for name in names)
    if (
        program in {"fly", "flyctl"}
        and verb in {"deploy", "launch"}
        and not arguments.has("--build-only", "--image", "-i")
    ):
        return not _FLY_IMAGE.search(context.read_text(file or "fly.toml", {}) or "")
    if program == "azd" and verb in {"deploy", "up"} and not arguments.has("--from-package"):
        return _AZD_CONTAINERS.search(context.read_text("azure.yaml", {}) or "") is not None
    return program in {"az", "gcloud"} and arguments.has("--source") and bool({"containerapp", "run"} & set(words))


def _builds_on_beanstalk(context: JobContext) -> bool:
    """Return whether an application for the Docker platform has a Dockerfile and names no image. Raises Unreadable."""
    names = ("Dockerfile", "Dockerrun.aws.json", "docker-compose.yml", ".elasticbeanstalk/config.yml")
    dockerfile, definition, compose, settings = (context.read_text(name, {}) or "" for name in names)
    is_docker = bool(definition) or _DOCKER_PLATFORM.search(settings) is not None
    return (
        bool(dockerfile) and is_docker and '"image"' not in definition.lower() and (not compose or "build:" in compose)
    )


def find_images(command: Command, words: list[str], target: Target, context: JobContext) -> list[ImageSetting]:
    """Return the images that a deployment sets without an option for images."""
    from auditor.analysis.tools.hooks.clouds import serverless_images, task_definitions
    from auditor.analysis.tools.hooks.terraform import terraform_variables

    arguments = options.parse(command.words[1:], _OPTIONS)
    if command.name in serverless_images.PROGRAMS:
        return serverless_images.find_images(command, context)
    if command.name == "kamal":  # the tag is the commit by default
        trace = Trace(kind="tag", text=arguments.last("--version")[:300])
        return [ImageSetting(key="--version" if trace.text else "kamal deploy", form="tag", trace=trace, at=command.at)]
    if words[:1] == ["container:release"]:  # Heroku runs the image with the tag `latest`
        return [
            ImageSetting(key="container:release", form="tag", trace=Trace(kind="tag", text="latest"), at=command.at)
        ]
    if words[:1] == ["ecs"] and (definition := arguments.last("--task-definition", "--cli-input-json")):
        is_file = words[1:2] == ["deploy"]
        images = task_definitions.find_images(definition, command, context) if is_file else context.actions.task_images
        return images or [manifests.unknown_setting(definition, command)]
    if words[:3] == ["run", "services", "replace"] or words[:2] == ["container", "create"]:
        return manifests.find_images("".join(words[3:4]) or "--file", command, context)
    parameters = _list_parameters(command) if target.platform == "other" else []
    settings = (terraform_variables.variable_setting(*parameter, command, context) for parameter in parameters)
    return [setting for setting in settings if setting is not None]


def deploys_schedule(command: Command, context: JobContext) -> bool:
    """Return whether a command deploys a stack of CloudFormation whose code runs only on a schedule."""
    if command.name != "sam" and not (command.name == "aws" and "cloudformation" in command.words):
        return False
    from auditor.analysis.tools.hooks.clouds.cloudformation import runs_only_on_schedule

    names = _SAM_TEMPLATE | {"--template-body"}
    path = options.parse(command.words, names).last(*sorted(names)).removeprefix("file://")
    paths = [path] if path or command.name != "sam" else ["template.yaml", "template.yml"]
    return any(runs_only_on_schedule(each, command, context) for each in paths)


def _list_parameters(command: Command) -> list[tuple[str, str, str]]:
    """Return the name, value and argument of each parameter of a template, also from a file that `jq` writes."""
    parameters = []
    for word in command.words[1:]:
        written = command.files.get(word.removeprefix("file://").removeprefix("@"), "")
        if written.startswith("$(jq "):
            jq = split_words(written[2:].removesuffix(")"))
            parameters += [
                (jq[index + 1], jq[index + 2], word) for index, name in enumerate(jq[:-2]) if name == "--arg"
            ]
        text = word.partition("=")[2] if word.startswith("-") else word
        for assignment in split_words(_PARAMETER.sub(r"\1=", text)) if "=" in text else ():
            name, _, value = assignment.partition("=")
            parameters += [(name, value, word)] if value else []
    return parameters
