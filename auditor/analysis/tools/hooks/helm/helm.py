"""Record the releases that Helm deploys."""

import posixpath
import re

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.steps.commands.checks import smoke_tests
from auditor.analysis.steps.context import JobContext, remove_marks, resolved_name
from auditor.analysis.steps.inputs import remote_manifests
from auditor.analysis.steps.options import Options
from auditor.analysis.tools.hooks.helm import helm_images, helm_settings, installations
from auditor.analysis.tools.hooks.kubectl.cluster import record_deployment
from auditor.analysis.tools.loading import require_program
from auditor.analysis.tools.matching import match_words
from auditor.model.facts.actions import Release
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable

_ARCHIVE_VERSION = re.compile(r"-?\*|-v?[\d$]")
_PACKAGED = "packaged chart "
"""Prefix of the keys in `Actions.current` for the folders of `helm package`."""
_PULLED = "pulled chart"
"""Key in `Actions.current` after `helm pull`."""
_VARIABLE_NAME = re.compile(r"([\w./-]*\w)/(?:\$\{\{[^{}]*\}\}|\$\{\w+\}|\$\w+)/?")


def record_command(command: Command, context: JobContext) -> None:
    arguments = helm_images.parse_options(command.words[1:])
    verb, operands = arguments.verb, arguments.positional[1:]
    if verb == "secrets" and operands:  # the plugin `helm secrets` runs another Helm command
        verb, operands = operands[0], operands[1:]
    if verb in {"template", "pull", "fetch"} and operands:
        remote_manifests.record_chart(_chart_reference(operands[-1], arguments, context), arguments, command, context)
    if verb == "template":
        installations.record_template(command, context)
    effect = match_words(require_program("helm"), [verb], ()).rule.effect
    if effect == "unknown":
        if verb.startswith("$"):
            context.add_unknown_command(f"helm {verb}", command.at)
        elif verb == "package" and operands:
            context.actions.current[_PACKAGED + context.resolve_path(operands[0])] = ""
        elif verb in {"pull", "fetch"}:
            context.actions.current[_PULLED] = ""
        elif verb == "repo" and operands[:1] == ["add"] and len(operands) > 2:
            context.actions.current[f"charts of {operands[1]}"] = operands[2]
        return
    if arguments.is_on("--dry-run"):
        effect = "observe"
    if not arguments.has("--namespace"):
        arguments.add("--namespace", command.variable("HELM_NAMESPACE"))
    name_count = 0 if arguments.has("-g", "--generate-name") else 1
    name = operands[0] if name_count and operands else ""
    chart = operands[name_count] if effect == "deploy" and len(operands) > name_count else ""
    chart = _find_packaged_folder(chart, context) or _find_only_chart(chart, arguments, context) or chart
    images = helm_images.image_settings(command, arguments, context, chart) if effect == "deploy" else []
    waits = "release" if effect == "deploy" and arguments.is_on("--wait", "--atomic", "--rollback-on-failure") else ""
    if verb == "test":
        smoke_tests.record_probe(command, context, "helm test", calls_service=True)
    if effect == "deploy":
        remote_manifests.record_chart(_chart_reference(chart, arguments, context), arguments, command, context)
        remote_manifests.record_chart_images(chart, arguments, images, command, context)
        values = [remove_marks(helm_settings.locate(path, context)) for path in helm_settings.list_files(arguments)]
        located = helm_settings.locate(_chart_reference(chart, arguments, context), context, "Chart.yaml")
        settings = helm_settings.rollout_switches(arguments, context)
        release = Release(chart="", written=remove_marks(located), settings=settings, values=values, at=command.at)
        if helm_settings.overrides_durations(chart, arguments, {image.key for image in images}, context):
            release = replace(release, overrides_durations=True)
        if arguments.is_on("--no-hooks") and verb == "upgrade":
            release = replace(release, disables_hooks=True)
        context.actions.releases.append(replace(release, name=resolved_name(name) or UNSET))
        installation = installations.build_installation(name, chart, arguments, command, context)
        context.actions.installations.append(replace(installation, written=release.written))
    if effect == "deploy" and not images and arguments.is_on("--reuse-values"):
        from auditor.analysis.tools.hooks.helm.reused_values import keeps_images

        effect = "change" if keeps_images(command, arguments, context, chart) else effect
    record_deployment(command, context, arguments, effect, "helm", images=images, name=name, waits=waits)


def _find_packaged_folder(chart: str, context: JobContext) -> str:
    """Return the folder from which the job has built the archive `NAME-VERSION.tgz`, "" if it is unknown."""
    if not chart.endswith(".tgz") or "://" in chart:
        return ""
    folders = [key.removeprefix(_PACKAGED) for key in context.actions.current if key.startswith(_PACKAGED)]
    name = _ARCHIVE_VERSION.split(posixpath.basename(chart))[0]
    folders = [folder for folder in folders if name in {"", posixpath.basename(folder)}]
    return posixpath.relpath(folders[0], context.folder) if len(folders) == 1 and folders[0][:1] not in "/~$" else ""


def _find_only_chart(chart: str, arguments: Options, context: JobContext) -> str:
    """Return the chart that `FOLDER/$NAME` stands for if the folder contains no other, otherwise ""."""
    match = (
        _VARIABLE_NAME.fullmatch(remove_marks(_chart_reference(chart, arguments, context))) if "$" in chart else None
    )
    if not match or _PULLED in context.actions.current:
        return ""
    folder = context.resolve_path(match[1])
    names = context.workspace.list_folders(folder) or []
    try:
        files = context.workspace.files(folder) if len(names) == 1 else []
    except Unreadable:
        return ""
    charts = [file for file in files if file.endswith(("Chart.yaml", ".tgz")) and "/charts/" not in file]
    return f"{match[1]}/{names[0]}" if charts and charts == [f"{names[0]}/Chart.yaml"] else ""


def _chart_reference(chart: str, arguments: Options, context: JobContext) -> str:
    """Return the chart with its URL and version if they are known, in the format of an OCI reference."""
    alias, _, name = chart.partition("/")
    url = arguments.last("--repo") or (context.actions.current.get(f"charts of {alias}", "") if name else "")
    reference = f"{url.rstrip('/')}/{chart if arguments.has('--repo') else name}" if url else chart
    version = arguments.last("--version")
    return f"{reference}:{version}" if "://" in reference and version[:1].isdigit() else reference
