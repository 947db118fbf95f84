"""Record the changes of Terraform, OpenTofu, Terragrunt and Pulumi."""

from msgspec import UNSET

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.steps.images.digest_origin import locate_file
from auditor.analysis.steps.inputs import remote_manifests
from auditor.analysis.tools.hooks.clouds.verbs import record_variable_command
from auditor.analysis.tools.hooks.terraform import terraform_images, terraform_variables
from auditor.analysis.tools.hooks.terraform.terraform_modules import Module, note_package, read_module
from auditor.analysis.tools.loading import find_options
from auditor.analysis.tools.matching import match_words, require_tool
from auditor.analysis.vocabulary.secrets import is_for_cloud
from auditor.readers.shell.state import Command


def record_command(command: Command, context: JobContext) -> None:
    tool = require_tool(command)
    command = terraform_variables.with_default_arguments(command)
    arguments = options.parse(command.words[1:], find_options("terraform"), single_dash=True)
    words = [word for word in arguments.positional if word not in {"run-all", "run", "--all"}]
    verb = match_words(tool, words, command.words).rule.effect.removeprefix("unknown")
    folder = locate_file(arguments.last("-chdir") or ".", context) or "."
    module = read_module(folder, context.workspace) if verb == "change" else Module([], is_complete=False)
    if "$" not in folder and module.has_only_outputs():
        verb = "observe"
    verb = verb or record_variable_command(command, words, context)
    if verb == "change" or words[:1] == ["plan"]:
        remote_manifests.record_modules(context.resolve_path(arguments.last("-chdir") or "."), command, context)
    images = terraform_variables.find_images(command, context)
    applies = verb == "change" and words[:1] == ["apply"]
    is_partial = arguments.has("-destroy", "-refresh-only", "-target")
    if applies and not (images or is_partial or "-target" in command.variable("TF_CLI_ARGS_apply")):
        images = terraform_images.find_module_images(module, folder, command, context)
        note_package(module, command.at, context)
    if command.name == "pulumi" and {"up", "update"} & set(words[:1]):
        from auditor.analysis.tools.hooks.terraform.pulumi_images import note_program_images

        given = options.parse(command.words[1:], find_options("pulumi"))
        program = locate_file(given.last("-C", "--cwd") or ".", context) or "."
        config = dict(each.partition("=")[::2] for each in given.all("--config", "-c"))
        note_program_images(program, given.all("--target", "-t"), config, command.at, context)
    deploys = bool(images) and verb == "change"
    folder = f"{folder.removesuffix('.')}*" if command.name == "terragrunt" else folder
    if verb:
        record_touch(
            context,
            command.at,
            "deploy" if deploys else verb,
            "terraform" if command.name in {"tofu", "terragrunt"} else command.name,
            credentials=context.login_credentials() or context.secrets_like(is_for_cloud),
            images=images,
            folder=folder if applies else "",
            platform="task" if deploys and module.runs_only_tasks() else UNSET,
            waits=module.find_waiting() if deploys else "",
            why=command.why if deploys and not command.fails else "",
        )
