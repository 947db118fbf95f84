"""Record the refs that a job checks out on a server, and the containers that it runs there."""

import re
from collections.abc import Iterable

from msgspec import Struct

from auditor.analysis.steps.commands import nested
from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.inputs.checked_out_code import NEWEST_TAG, CheckedOutCode
from auditor.analysis.steps.inputs.images import Run
from auditor.analysis.steps.inputs.sources import RUN_COMMIT
from auditor.analysis.steps.scripts.printed_values import trace_output
from auditor.analysis.steps.scripts.traced_values import EMPTY, own_ref, plain
from auditor.analysis.tools.hooks.docker.build_inputs import describe_context
from auditor.readers.shell.state import Command
from auditor.readers.text.references import split_words

_RUN_REF = re.compile(
    r"\$\{\{ ?github\.(?:ref|ref_name|event\.(?:after|release\.tag_name|workflow_run\.head_sha)) ?\}\}"
    r"|\$\{?(?:GITHUB_REF(?:_NAME)?|CI_BRANCH|CI_TAG_NAME)\b\}?"
)
_PRINTED = re.compile(r"([\w/-]*)\$\((.+)\)")
_CURRENT = re.compile(
    r"""(?:(?:cd|ssh|sudo) .{0,300}[ '"])?git (?:-C \S+ )?(?:branch --show-current"""
    r"""|(?:rev-parse|symbolic-ref) (?:-\S+ )*HEAD[~^@{}\d]*|log (?:-1|-n ?1) --\S+%[Hh]['"]?)['"]?(?: 2>\S+)?"""
)
"""A command that prints a commit that is or was checked out, as scripts save it for a rollback."""
_NAMED = re.compile(r"git rev-parse (?:--\S+ )*(\w[\w./-]*)")
_FILE = re.compile(r"(?:cat |< ?)(\S+)(?: 2>\S+)?")
_SIMPLE = re.compile(r"[\w./-]+(?: [\w./~-]+)?")
"""A command that a report can show completely. Others may contain a password."""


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


class ServerRefs(Struct):
    """The computed refs of one job."""

    context: JobContext
    _files: dict[str, str] = {}
    """Path -> the ref that the job has saved in this file."""

    def note_writes(self, command: Command) -> None:
        """Note the files to which a command writes its output."""
        for path in command.writes:
            self._files[remove_marks(path)] = self.resolve(command.output.strip())

    def resolve(self, word: str) -> str:
        """Return an argument with the ref that it computes. An unknown ref contains `$`."""
        own, job = own_ref().text, self.context.identity
        word = Run(job, {job: self.context}).expand(word)
        if found := _PRINTED.fullmatch(word):
            ref = self._find_printed(found[2].strip())
            word = ref if ref == NEWEST_TAG.text else found[1] + ref
        return _RUN_REF.sub(own, RUN_COMMIT.sub(own, word))

    def _find_printed(self, script: str) -> str:
        if _CURRENT.fullmatch(script):
            return "HEAD"
        if named := _NAMED.fullmatch(script):
            return named[1]
        if (file := _FILE.fullmatch(script)) and self._files.get(file[1]):
            return self._files[file[1]]
        name, *words = split_words(script.partition(" | ")[0]) or [""]
        if words and trace_output(name, list(map(plain, words)), EMPTY, EMPTY, lambda *_: EMPTY) == NEWEST_TAG:
            return NEWEST_TAG.text
        return f"$({script})" if _SIMPLE.fullmatch(script) else f"$({name.partition('=')[0]} ...)"
