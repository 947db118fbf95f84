"""Record the refs that a job checks out on a server, and the containers that it runs there."""

from collections.abc import Iterable

from auditor.analysis.steps.commands import nested
from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.inputs.checked_out_code import CheckedOutCode
from auditor.analysis.steps.inputs.server_refs import ServerRefs
from auditor.analysis.steps.scripts.traced_values import plain
from auditor.analysis.tools.hooks.docker.build_inputs import describe_context
from auditor.readers.shell.state import Command


def record_server_code(commands: Iterable[Command], context: JobContext) -> None:
    """Record the inputs of the commands on a server. A clone that the job does not create is one of its repository."""
    code, built, folder = CheckedOutCode(context), set[str](), "."
    refs = ServerRefs(context)
    for command in commands:
        refs.note_writes(command)
        words = [remove_marks(word) for word in command.words]
        if command.name == "git" or words[:3] == ["gh", "repo", "clone"]:
            _run_git(words[1:] if command.name == "git" else words[2:], command, folder, code, refs)
        elif command.name == "cd":
            path = code.resolve_path(folder, words[-1])
            folder = path if code.find_root(path) != "." else "."
        else:
            code.note_command(folder)
            if command.name in {"docker", "podman"}:
                _run_docker(words, command, built, context)
    code.note_command(folder)
    context.actions.inputs += code.list_inputs()


def _run_git(words: list[str], command: Command, folder: str, code: CheckedOutCode, refs: ServerRefs) -> None:
    operands = [word for word in words[words.index("pull") + 1 :] if word[:1] != "-"] if "pull" in words else None
    if operands is not None and len(operands) < 2:
        words = [*words, *["origin", "HEAD"][len(operands) :]]
    traced = [plain(refs.resolve(word)) for word in words if word != "--" or "clone" not in words]
    code.run_git(traced, folder, command.at, is_certain=not command.conditional)


def _run_docker(words: list[str], command: Command, built: set[str], context: JobContext) -> None:
    """Record a container that runs to its end, and a remote build context. Other containers are deployments."""
    if "build" in words[1:3]:
        built.update(words)
        context.actions.inputs += filter(None, (describe_context(word, command.at, context) for word in words[2:]))
    elif words[1:2] == ["run"] and not nested.is_detached(words):
        for image in nested.skip_options(words[2:])[:1]:
            if "/" in image and image not in built:
                context.actions.fetched.containers.append((image, command.at))
