"""Record the images that the clients of clouds tag or copy in a registry."""

import re
from itertools import dropwhile

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.images.images import record_copy
from auditor.readers.shell.expand import removed_suffix
from auditor.readers.shell.state import Command
from auditor.readers.text.word_lists import WordLists

_OPTIONS = WordLists(__file__, "cloud_registries.yaml").words("options")
_SOURCE = re.compile(r"""image(Digest|Tag)=["']?((?:\$\{\{.{0,200}?\}\}|[^\s"')])+)""")


def record_promotion(command: Command, context: JobContext) -> None:
    """Record a command that gives an existing image another tag. Other commands have no effect."""
    arguments = options.parse(command.words, _OPTIONS)
    match [command.name, *dropwhile({"alpha", "beta"}.__contains__, arguments.positional[1:])]:
        case ["aws", "ecr", "put-image", *_]:
            name, manifest = arguments.last("--repository-name"), arguments.last("--image-manifest")
            found = _SOURCE.search(manifest)
            source = f"{name}{'@' if found[1] == 'Digest' else ':'}{found[2]}" if found else manifest
            targets = [f"{name}:{tag}" for tag in arguments.all("--image-tag")]
        case ["az", "acr", "import", *_]:
            source, registry = arguments.last("--source"), find_azure_host(arguments.last("--name", "-n"), command)
            targets = [f"{registry}/{name}" for name in arguments.all("--image", "-t")]
        case ["gcloud", "artifacts", "docker", "tags", "add", source, *targets] | [
            "gcloud",
            "container",
            "images",
            "add-tag",
            source,
            *targets,
        ]:
            targets = [target for target in targets if "/" in target or "$" in target]
        case _:
            return
    for target in targets:
        record_copy(command, source, target, context)


def find_azure_host(registry: str, command: Command) -> str:
    """Return the host of an Azure registry. If the script cuts the name out of a host, return this host."""
    suffixes = {removed_suffix(word) for word in command.words if word == registry}
    is_host = registry.endswith(".azurecr.io") or not suffixes.isdisjoint({".azurecr.io", ".*"})
    return registry if is_host else f"{registry}.azurecr.io"
