"""Record the remote charts, values and further helmfiles that a helmfile applies."""

import posixpath
import re
from collections.abc import Iterator
from contextlib import suppress

from msgspec.structs import replace

from auditor.analysis.kubernetes import helmfile
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.inputs.git_references import describe_git_reference
from auditor.analysis.steps.inputs.sources import describe_excess, describe_registry
from auditor.model.facts.inputs import Input
from auditor.model.ids import repository_of
from auditor.readers.shell.state import Command
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import TextError

MAX_FILES = 100
_DEFAULTS = ("helmfile.yaml", "helmfile.yaml.gotmpl", "helmfile.d")
_GIT = re.compile(r"""(?m)^[^#\n]*?(git(?:::|\+)(?:\{\{[^{}\n]*\}\}|[^\s"'])+)""")
_TEMPLATE = re.compile(r"\{\{[^{}\n]*\}\}")
_INCLUDES = re.compile(r"(?m)^(?:helmfiles|bases):(.*(?:\n[ \t#-].*|\n(?=\n))*)")
_PATH = re.compile(r"(?<![^\s\"'\[])[\w./*-]+\.(?:ya?ml|gotmpl)\b")


def record_helmfiles(names: list[str], command: Command, context: JobContext) -> None:
    """Record the inputs of these files or folders, and of the helmfiles that they include."""
    pending, seen = [context.resolve_path(name) for name in names or _DEFAULTS], set[str]()
    while pending and len(seen) < MAX_FILES:
        if (name := posixpath.normpath(pending.pop())) in seen:
            continue
        seen.add(name)
        with suppress(Unreadable, TextError):  # the manifests then have a gap
            parent, pattern = posixpath.split(name) if "*" in name else (name, "*.y*ml*")
            if "*" not in parent and (folder := context.workspace.folder(parent or ".")) is not None:
                pending += [
                    posixpath.join(parent, path.name) for path in sorted(folder.glob(pattern.replace("**", "*")))
                ]
            elif text := context.workspace.text(name, {}):
                included = (path for block in _INCLUDES.findall(text) for path in _PATH.findall(block))
                pending += [posixpath.join(posixpath.dirname(name), path) for path in included]
                context.actions.inputs += _list_inputs(name, text, command, context)
    if pending:
        context.actions.inputs.append(describe_excess("manifests", "helmfiles", MAX_FILES, command.at))


def _list_inputs(name: str, text: str, command: Command, context: JobContext) -> Iterator[Input]:
    repository = repository_of(context.identity)
    for address in _GIT.findall(text):
        written = _TEMPLATE.sub("${VALUE}", address).replace("git+", "git::", 1)
        if found := describe_git_reference(written, repository, command.at):
            yield replace(found, type="manifests")
    for release in helmfile.objects(Document("", name, text.encode())):
        chart, address = release.node.text_at("chart"), release.node.text_at("repository")
        if address and not address.startswith(("git+", "file:")):
            chart = f"{address.rstrip('/')}/{chart.partition('/')[2]}"
        elif not chart.startswith(("oci://", "https://")):
            continue
        if "@sha256:" not in release.node.text_at("version"):
            yield describe_registry("manifests", chart, command.at)
