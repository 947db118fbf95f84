"""Record the builds and scripts of the Google Cloud CLI."""

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.images.images import (
    record_builds,
)
from auditor.analysis.tools.effects import find_credentials
from auditor.analysis.tools.hooks.clouds.client import list_operands
from auditor.analysis.tools.hooks.docker.build_inputs import find_uploaded_folder
from auditor.analysis.tools.hooks.ssh import server_files
from auditor.analysis.tools.hooks.ssh.remote import ssh
from auditor.readers.shell.state import Command


def record_build(command: Command, context: JobContext) -> bool:
    """Record `gcloud builds submit`. The known steps of its configuration are evaluated like the tasks of a Makefile."""
    arguments = options.parse(command.words[1:], frozenset({"--image", "--pack", "--tag", "-t"}))
    images = arguments.all("--image", "--tag", "-t")
    images += [part[6:] for part in arguments.last("--pack").split(",") if part.startswith("image=")]
    if images:
        folder = find_uploaded_folder(command, context)
        record_builds(command, images, context, pushes=not arguments.has("--no-push"), folder=folder)
        return True
    if not command.started_count:
        context.add_unknown_call(command)
    touches = context.actions.touches
    is_explained = context.actions.publishes or (touches and not any(touch.images for touch in touches))
    if not (command.is_expanded or (command.started_count and is_explained)):
        reason = "Cloud Build can push an image, and not all of its steps were evaluated"
        context.mark_unknown(("publishes",), reason, command.at, "Build the image in the pipeline.")
    return True


def note_copy(command: Command, context: JobContext) -> bool:
    """Note the files that `gcloud compute scp` copies to a server."""
    server_files.record_copy_command(replace(command, words=list_operands(command)[1:]), context)
    return False


def record_script(command: Command, context: JobContext) -> bool:
    """Record the script of `gcloud compute ssh --command`. Return False without one."""
    arguments = options.parse(command.words, frozenset({"--command", "--project"}))
    if script := arguments.last("--command"):
        client = replace(command, words=["ssh", "".join(list_operands(command)[2:3]), script])
        cluster = arguments.last("--project") or context.actions.current.get("cluster", "")
        ssh(client, context, find_credentials(command, context), cluster)
    return bool(script)
