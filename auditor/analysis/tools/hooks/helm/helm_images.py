"""Find the images that a Helm command sets, and the reasons why a setting has no effect."""

import functools

import msgspec
from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import image_setting
from auditor.analysis.steps.files import manifests
from auditor.analysis.steps.options import Options
from auditor.analysis.tools.hooks.helm import helm_settings
from auditor.analysis.tools.hooks.kubectl.cluster_options import ALIASES, HELM
from auditor.model.facts.actions import ImageSetting
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable


def parse_options(words: list[str]) -> Options:
    """Parse the arguments of a Helm command. A variable beside a literal release and chart contains options."""
    arguments = options.parse(words, HELM, aliases=ALIASES)
    verbs = 2 if arguments.verb == "secrets" else 1
    has_chart = not {"install", "template", "upgrade"}.isdisjoint(arguments.positional[:verbs])
    arguments.drop_unknown_values(verbs=verbs, operands=2 if has_chart else 1)
    literal = [word for word in arguments.positional if not word.startswith("$")]
    has_operands = arguments.verb in {"install", "upgrade"} and len(literal) == 3
    if has_operands:
        arguments.positional.sort(key=lambda word: word not in literal)
    return arguments


def has_unknown_options(arguments: Options) -> bool:
    """Return whether a variable beside the release and the chart can contain further options."""
    return any("$" in word for word in arguments.positional[3:])


def template_images(words: list[str], command: Command, context: JobContext) -> list[ImageSetting]:
    """Return the images in the output of `helm template`."""
    arguments = parse_options(words[1:])
    return image_settings(command, arguments, context, find_template_operands(arguments)[1])


def find_template_operands(arguments: Options) -> tuple[str, str]:
    """Return the release and the chart of `helm template`, "" for each that is missing."""
    operands = arguments.positional[1:]
    if arguments.has("-g", "--generate-name") or len(operands) < 2:
        return "", "".join(operands[:1])
    return operands[0], operands[1]


def image_settings(command: Command, arguments: Options, context: JobContext, chart: str) -> list[ImageSetting]:
    """Return the images that a release sets. `why` is the reason if a setting has no effect."""
    try:
        settings = _settings_from_options(command, arguments, context, chart) or manifests.images_in_values(
            arguments.all("-f", "--values"), chart, command, context
        )
        settings = [
            msgspec.structs.replace(image, why=_ineffective_reason(image, arguments, chart, context))
            for image in settings
        ]
    except Unreadable as error:
        context.mark_unknown(("touches",), error.reason, command.at)
        return []
    if has_unknown_options(arguments):  # they can replace a committed digest
        settings = [replace(image, committed="after_unread_code") if image.committed else image for image in settings]
    renderer = arguments.last("--post-renderer")
    if renderer and not any(image.why or image.form == "tag" for image in settings):  # it can replace any image
        settings.append(manifests.unknown_setting(renderer, command))
    return settings


def _ineffective_reason(image: ImageSetting, arguments: Options, chart: str, context: JobContext) -> str:
    """Return why an image setting has no effect, "" if it has one."""
    from auditor.analysis.tools.hooks.helm import chart_values

    if why := chart_values.unused_value(chart, image.key, context):
        return why
    if image.form != "digest":
        return ""
    for switch in helm_settings.list_assignments(arguments):
        key, _, value = switch.rpartition("=")
        disables = "digest" in key.lower() and value.lower() == "false" and len(switch) < 200
        if disables and not chart_values.unused_value(chart, key, context):
            return f"`{switch}` disables the digest"
    renderer = arguments.last("--post-renderer")
    text = context.workspace.text(renderer, {}) if renderer else None
    if text is not None and "image" in text:
        return f"the post-renderer {renderer[:120]} changes images after the chart is rendered"
    return ""


def _settings_from_options(command: Command, arguments: Options, context: JobContext, chart: str) -> list[ImageSetting]:
    from auditor.analysis.tools.hooks.helm import chart_values

    settings: dict[str, ImageSetting] = {}
    image_values = functools.cache(lambda: chart_values.find_image_values(chart, context))
    # Later options take precedence, independently of their order on the command line.
    for name in ("--set-json", "--set", "--set-string", "--set-file", "--set-literal"):
        for value in arguments.all(name):
            for assignment in helm_settings.split_settings(value) if name != "--set-json" else [value]:
                key, equals, text = assignment.partition("=")
                content = {"--set-json": text.strip('"'), "--set-file": f"$(cat {text})"}.get(name, text)
                image = image_setting(command, value, key.strip(), content, context) if equals else None
                if image is None and equals and (part := image_values().get(key.strip())):
                    image = image_setting(command, value, part, content, context)
                if image is not None:
                    settings[key.strip()] = replace(image, key=str(key.strip()))
    return list(settings.values())
