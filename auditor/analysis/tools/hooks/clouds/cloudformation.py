"""Determine the images that a template receives or builds, and whether a stack runs its code only on a schedule."""

import re

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.effects import Deployment
from auditor.analysis.tools.hooks.terraform.terraform_variables import variable_setting
from auditor.analysis.tools.loading import list_words
from auditor.analysis.tools.unread import Invocation
from auditor.model.facts.actions import ImageSetting
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.references import split_words
from auditor.readers.text.yaml import Node, TextError, parse

_CODE = frozenset({"AWS::ECS::TaskDefinition", "AWS::Lambda::Function", "AWS::Serverless::Function"})
_SUPPORTING = re.compile(
    r"AWS::(?:CloudWatch|IAM|KMS|SSM|SecretsManager)::\w+|AWS::(?:EC2::SecurityGroup|ECS::Cluster|Logs::LogGroup)"
    r"|AWS::Lambda::(?:EventInvokeConfig|LayerVersion)|AWS::Scheduler::ScheduleGroup"
)
"""Resources that neither run code nor start it."""
_SCHEDULERS = frozenset({"events.amazonaws.com", "scheduler.amazonaws.com"})
_NAME = re.compile(r"\w+")
_SAM_BUILD = re.compile(r"(?m)^ {1,40}Docker(?:Context|file):")
_TEMPLATE = frozenset({"--template", "--template-body", "--template-file", "-t"})
_PARAMETER = re.compile(r"ParameterKey=(\w+),ParameterValue=")


def describe_stack(deployment: Deployment, command: Command, context: JobContext) -> None:
    """Add the images in the parameters of a stack. If its code runs only on a schedule, it is a task."""
    deployment.images = deployment.images or find_images(command, context)
    path = options.parse(command.words, _TEMPLATE).last(*sorted(_TEMPLATE)).removeprefix("file://")
    paths = [path] if path else list_words(command.name, "templates")
    if deployment.images and any(runs_only_on_schedule(each, command, context) for each in paths):
        deployment.platform = "task"


def builds_image(deployment: Invocation, context: JobContext) -> bool:
    """Return whether the template of `sam deploy` names a Dockerfile. Raises Unreadable."""
    names = options.parse(deployment.words, _TEMPLATE).all(*sorted(_TEMPLATE)) or list_words("sam", "templates")
    return deployment.verb == "deploy" and any(_SAM_BUILD.search(context.read_text(name, {}) or "") for name in names)


def runs_only_on_schedule(path: str, command: Command, context: JobContext) -> bool:
    """Return whether a schedule starts each function and task of a template, and nothing else in it does."""
    try:
        documents = parse(context.read_text(path, command.files) or "") if path else []
    except TextError, Unreadable:
        return False
    resources = {name: node for document in documents for name, node in document.pairs("Resources")}
    code = {name for name, node in resources.items() if node.text_at("Type") in _CODE}
    scheduled = {name for name in code if any(resources[name].pairs("Properties", "Events"))}
    for resource in resources.values():
        if (targets := _list_scheduled(resource)) is None:
            return False
        scheduled |= targets
    return bool(code) and code <= scheduled


def _list_scheduled(resource: Node) -> set[str] | None:
    """Return the names in the targets of a schedule. Return None if the resource can run code in another way."""
    kind, properties = resource.text_at("Type"), resource.get("Properties") or resource
    if kind in {"AWS::Events::Rule", "AWS::Scheduler::Schedule"}:
        if properties.get("ScheduleExpression") is None or properties.get("EventPattern") is not None:
            return None
        targets = [*properties.children("Targets"), *filter(None, [properties.get("Target")])]
        paths = (("Arn",), ("EcsParameters", "TaskDefinitionArn"))
        return {name for target in targets for path in paths for name in _list_names(target.get(*path))}
    if kind == "AWS::Lambda::Permission":
        return set() if properties.text_at("Principal") in _SCHEDULERS else None
    if kind in _CODE:
        events = {event.text_at("Type") for _, event in properties.pairs("Events")}
        return set() if events <= {"Schedule", "ScheduleV2"} and properties.get("FunctionUrlConfig") is None else None
    return set() if _SUPPORTING.fullmatch(kind) else None


def _list_names(reference: Node | None) -> list[str]:
    """Return the words of `Ref`, `GetAtt` or `Sub`, in their short or long form."""
    if reference is None:
        return []
    values = [value for _, value in reference.pairs()] or [reference]
    return [name for value in values for name in _NAME.findall(value.text or value.text_at(0))]


def find_images(command: Command, context: JobContext) -> list[ImageSetting]:
    """Return the images in the parameters of a template or stack."""
    settings = (variable_setting(*parameter, command, context) for parameter in _list_parameters(command))
    return [setting for setting in settings if setting is not None]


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
