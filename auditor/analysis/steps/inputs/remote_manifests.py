"""Record the remote charts, manifests, Kustomize bases and Terraform modules that a job applies."""

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files import file_text, manifests
from auditor.analysis.steps.files.workspace import join_path
from auditor.analysis.steps.inputs.sources import describe_address, describe_excess, describe_registry
from auditor.analysis.steps.options import Options
from auditor.model.facts.actions import ImageSetting
from auditor.model.facts.inputs import Input
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import Node, TextError, parse

MAX_FOLDERS = 400
_REMOTE = re.compile(r"[\w:+]+://|git@|(?:github\.com|gitlab\.com|bitbucket\.org)[/:]")
_MODULE = re.compile(r"""(?ms)^\s*module\s+"[^"]*"\s*\{.*?\bsource\s*=\s*"([^"]*)\"""")


def record_chart(chart: str, arguments: Options, command: Command, context: JobContext) -> None:
    """Record a remote chart, the remote dependencies of a local one, and remote values files. A version can be
    published again, so only a digest pins a chart."""
    inputs = context.actions.inputs
    record_manifests(arguments.all("-f", "--values"), [], command, context)
    if _REMOTE.match(chart):
        is_file = chart.partition("?")[0].endswith(".tgz")
        inputs.append((describe_address if is_file else describe_registry)("manifests", chart, command.at))
        return
    with suppress(Unreadable, TextError):
        for document in parse(file_text.read_file(f"{chart}/Chart.yaml", command, context) or ""):
            for item in document.children("dependencies"):
                archive = f"{chart}/charts/{item.raw_text_at('name')}-{item.raw_text_at('version')}.tgz"
                if context.workspace.path(context.resolve_path(archive)) is None:
                    inputs += _describe_chart(item, "repository", command.at)


def _describe_chart(item: Node, key: str, at: At) -> Iterator[Input]:
    if _REMOTE.match(address := item.raw_text_at(key) or "") and not address.startswith("file:"):
        yield describe_registry("manifests", f"{address.rstrip('/')}/{item.raw_text_at('name')}", at)


def record_chart_images(
    chart: str, arguments: Options, images: list[ImageSetting], command: Command, context: JobContext
) -> None:
    """Record the images in the values files of a release that the command does not replace."""
    values: dict[str, str] = {}
    with suppress(Unreadable):  # the release then has a gap
        for name in [f"{chart}/values.yaml", *arguments.all("-f", "--values")]:
            values |= manifests.flatten(file_text.read_file(name, command, context) or "")
    replaced = [image.key for image in images if not image.why and image.trace.kind not in {"none", "unresolved"}]
    found = context.actions.fetched.chart_images.setdefault(command.at, [])
    for key, name in values.items():
        parent = key.removesuffix(".repository")
        # A global setting can apply to each image.
        is_replaced = any(other.startswith((parent, "global.")) or "." not in other for other in replaced)
        if not name or not parent.lower().endswith("image") or is_replaced:
            continue
        registry, tag, digest = (values.get(f"{parent}.{part}", "") for part in ("registry", "tag", "digest"))
        reference = (f"{registry}/" if registry else "") + name + (f"@{digest}" if digest else f":{tag}" if tag else "")
        found.append(describe_registry("image", reference, command.at))


def record_manifests(files: Iterable[str], folders: Iterable[str], command: Command, context: JobContext) -> None:
    """Record the addresses among these files and kustomizations, and in the kustomizations that they include."""
    inputs, seen = context.actions.inputs, set[str]()
    inputs += [describe_address("manifests", name, command.at) for name in files if _REMOTE.match(name)]
    pending = [name if _REMOTE.match(name) else file_text.candidate_paths(name, context)[0] for name in folders]
    while pending and len(seen) < MAX_FOLDERS:
        if _REMOTE.match(folder := pending.pop()):
            inputs.append(describe_address("manifests", folder, command.at))
        elif folder not in seen and not folder.endswith((".yaml", ".yml", ".json")):
            seen.add(folder)
            with suppress(Unreadable):  # the deployment then has a gap
                if (document := manifests.parse_kustomization(folder, command, context)) is not None:
                    names = [
                        item.text for key in ("bases", "resources", "components") for item in document.children(key)
                    ]
                    pending += [name if _REMOTE.match(name) else join_path(folder, name) for name in names]
                    for item in document.children("helmCharts"):
                        inputs += _describe_chart(item, "repo", command.at)
    if pending:
        inputs.append(describe_excess("manifests", "kustomizations", MAX_FOLDERS, command.at))


def record_modules(folder: str, command: Command, context: JobContext) -> None:
    """Record the remote modules that a Terraform configuration and its local modules call."""
    pending, seen = [folder], set[str]()
    while pending and len(seen) < MAX_FOLDERS:
        if (folder := pending.pop()) in seen:
            continue
        seen.add(folder)
        for source in _list_module_sources(folder, context):
            if source.startswith("."):
                pending.append(join_path(folder, source))
            else:
                describe = describe_address if _REMOTE.match(source) else describe_registry
                context.actions.inputs.append(describe("manifests", source, command.at))
    if pending:
        context.actions.inputs.append(describe_excess("manifests", "modules", MAX_FOLDERS, command.at))


def _list_module_sources(folder: str, context: JobContext) -> Iterator[str]:
    with suppress(Unreadable):
        path = context.workspace.folder(folder)
        for file in sorted(path.glob("*.tf")) if path is not None else ():
            yield from _MODULE.findall(context.workspace.text(join_path(folder, file.name), {}) or "")
