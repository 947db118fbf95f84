"""Record the builds and scripts of the Azure CLI."""

import re
from itertools import takewhile

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.images.images import (
    record_builds,
)
from auditor.analysis.tools.effects import find_credentials
from auditor.analysis.tools.hooks.docker.build_inputs import find_uploaded_folder
from auditor.analysis.tools.hooks.docker.cloud_registries import find_azure_host
from auditor.analysis.tools.hooks.ssh.remote import ssh
from auditor.readers.shell.state import Command

_SEVERAL_COMMANDS = re.compile(r"[\n;&]")
_RUN_COMMAND = "az vm run-command"
_IGNORED_RESULT = f"`{_RUN_COMMAND}` succeeds even if its script fails"


def record_build(command: Command, context: JobContext) -> bool:
    """Record `az acr build`. Return False if it names no image."""
    arguments = options.parse(command.words[1:], frozenset({"--image", "--registry", "--tag", "-r", "-t"}))
    images = arguments.all("--image", "--tag", "-t")
    if registry := arguments.last("--registry", "-r"):
        host = find_azure_host(registry, command)
        images = [
            each if ".azurecr.io/" in each or each.startswith(f"{host}/") else f"{host}/{each}" for each in images
        ]
    if images:
        folder = find_uploaded_folder(command, context)
        record_builds(command, images, context, pushes=not arguments.has("--no-push"), folder=folder)
    return bool(images)


def record_script(command: Command, context: JobContext) -> bool:
    """Record the shell script of `az vm run-command invoke`. Return False if it cannot be evaluated."""
    if "--scripts" not in command.words or "RunShellScript" not in command.words:
        return False
    lines = list(takewhile(lambda word: word[:1] != "-", command.words[command.words.index("--scripts") + 1 :]))
    arguments = options.parse(command.words, frozenset({"--name", "--resource-group", "-g", "-n"}))
    script, stdin = "\n".join(lines), ""
    if script.startswith("@"):
        script, stdin = "", f"$(cat {script[1:]})"
    if command.output_use and (stdin or _SEVERAL_COMMANDS.search(script.strip())):
        return False  # it is unknown which failures the job finds in the output
    words = ["ssh", arguments.last("--name", "-n") or "vm", *filter(None, [script])]
    client = replace(command, words=words, stdin=stdin, fails=False, why=_IGNORED_RESULT)
    ssh(client, context, find_credentials(command, context), arguments.last("--resource-group", "-g"), _RUN_COMMAND)
    return True
