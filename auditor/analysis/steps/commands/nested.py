"""Find commands that run in a container, on another machine or as another user: `kubectl exec POD -- TOOL`, `ssh HOST
"cd app && TOOL"`."""

import posixpath
import re
from collections.abc import Callable, Iterator, Mapping

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.launchers import list_started_words
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.credentials.leaked_secrets import record_arguments
from auditor.analysis.tools.loading import find_options, has_trait
from auditor.model.place import At
from auditor.readers.shell.own_folder import WORKSPACE, locate_script
from auditor.readers.shell.run import run
from auditor.readers.shell.simple import SHELLS, unwrap
from auditor.readers.shell.state import MAX_COMMANDS, MAX_VALUE, Command, Repository, Script, State
from auditor.readers.shell.tree import ShellError
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split
from auditor.readers.text.references import mask_references
from auditor.readers.text.word_lists import WordLists

_CONTAINERS = frozenset({"kubectl", "oc", "docker", "podman", "nerdctl", "docker-compose"})
SSH_OPTIONS = find_options("ssh")
_FLAGS = WordLists(__file__, "nested.yaml").words("run_flags")
_DETACHES = re.compile(r"-[itT]*d[itT]*")
_ENCODED_FILE = re.compile(
    r"\$\((?:base64(?: -w ?0)? ([\w./-]+)|cat ([\w./-]+) \| base64(?: -w ?0)?) \| base64 (?:-d|--decode)\)"
)
_ASSIGNMENTS = re.compile(r"""(?:env )?((?:\w+=(?:'[^']*'|"[^"]*"|[^\s'"]*) +)+)(?:ba)?sh\b""")
_TASK_COMMAND = re.compile(r"""\bcommand"? ?[=:] ?\[((?:"[^"]*"|[^]"])*)\]""")
_LIST_ITEM = re.compile(r'"([^"]*)"|([^\s,"]+)')
_FILE = re.compile(r"\$\(cat ([\w./-]+)\)")
_SCRIPT_VARIABLE = re.compile(r"(?i)\$[{ ]{0,3}[\w.]{0,80}script(?:_path|_file)?[ }]{0,3}")
STORED_SCRIPT = re.compile(r"\$\{\{ *(?:secrets|vars)\.\w+ *\}\}")
_SETTINGS_FILE = re.compile(
    r"(?:\.env(?:\.(?!(?:ba|z)?sh$)\w+)?|/bin/activate|/nvm\.sh|\.bashrc|[./](?:bash_)?profile)$"
)
_OPERATORS = frozenset(";|\n")
MAX_TEXT = 16 * 1024
UNREAD = "$(script)"
"""The program of a command that stands for code that cannot be evaluated. Its argument is the script, if known."""
DETACHED = "`ssh -f` does not wait for the script"
STARTED_CF_TASK = "without `--wait`, `cf run-task` does not wait for the task"
WITHOUT_EXIT_CODE = "without `--exit-code`, `heroku run` ignores the failure"
STARTED_TASK = "`aws ecs run-task` does not wait for the task"

type FindScript = Callable[[str, list[Command], At], Script | None]
"""Returns a script of the repository by its path in another shell, after the given commands of that shell."""


def nested_commands(command: Command, context: JobContext) -> Iterator[Command]:
    """Yield the commands that a command runs elsewhere. For a container without `--`, yield each possible beginning
    of the command."""
    words = command.words
    if command.name in _CONTAINERS and {"exec", "run", "debug"} & set(words[1:8]):
        if "--" in words:
            arguments = words[words.index("--") + 1 :]
            image = next((word.partition("=")[2] for word in words if word.startswith("--image=")), "")
            yield from unwrap_command(command, arguments, context)
            if image and "--command" not in words:
                yield replace(command, words=[split(image)[0].rsplit("/", 1)[-1], *arguments])
        elif command.name == "docker-compose" or "exec" in words[1:4] or "compose" in words[1:3]:
            for index in range(3, min(len(words), 12)):
                yield from unwrap_command(command, words[index:], context)
    elif command.name == "ssh":
        yield from ssh_commands(command, context)
    elif command.name == "aws" and "run-task" in words:
        overrides = _TASK_COMMAND.search(" ".join(words)[:MAX_TEXT])
        arguments = [quoted or plain for quoted, plain in _LIST_ITEM.findall(overrides[1] if overrides else "")]
        yield from unwrap_command(replace(command, fails=False, why=STARTED_TASK), arguments, context)
    elif {"exec", "run", "console", "execute-command"} & set(words[1:4]) and has_trait(command.name, "remote_commands"):
        if command.name == "heroku" and command.fails and {"-x", "--exit-code"}.isdisjoint(words):
            command = replace(command, fails=False, why=WITHOUT_EXIT_CODE)
        for index in range(2, min(len(words), 16)):
            text = words[index].removeprefix("--command=")
            yield from (
                evaluate_script(command, text, context)
                if " " in text
                else unwrap_command(command, words[index:], context)
            )
    elif command.name == "cf" and words[1:2] == ["run-task"]:
        task = options.parse(words[2:], frozenset({"--command", "--name", "-c", "-k", "-m"}))
        client = command if task.has("--wait", "-w") else replace(command, fails=False, why=STARTED_CF_TASK)
        yield from evaluate_script(client, task.last("--command", "-c") or "".join(task.positional[1:2]), context)
    elif command.name in {"su", "runuser"} and "-c" in words[:-1]:
        yield from evaluate_script(command, words[words.index("-c") + 1], context)


def container_command(command: Command) -> Command | None:
    """Return the command of `docker run`, `docker exec` or their forms for Compose, if its exit code is the result."""
    if command.name not in _CONTAINERS or command.name in {"kubectl", "oc"}:
        return None
    words = skip_options(command.words[1:])
    words = skip_options(words[1:]) if words[:1] == ["compose"] else words
    operands = skip_options(words[1:]) if words[:1] in (["run"], ["exec"]) else []
    flags = [word.partition("=")[0] for word in words[1 : len(words) - len(operands)]]
    if any(flag in {"--detach", "--entrypoint"} or _DETACHES.fullmatch(flag) for flag in flags):
        return None
    inner, _ = unwrap(operands[1:], {})
    return replace(command, words=inner) if inner else None


def is_detached(words: list[str]) -> bool:
    """Return whether `docker run` starts its container in the background."""
    flags = words[2 : len(words) - len(skip_options(words[2:]))]
    return any(flag == "--detach" or _DETACHES.fullmatch(flag) for flag in flags)


def skip_options(words: list[str]) -> list[str]:
    """Return the words after the options of Docker at the beginning."""
    index = 0
    while index < len(words) and words[index].startswith("-"):
        index += 1 if words[index] in _FLAGS or "=" in words[index] else 2
    return words[index:]


def unwrap_command(command: Command, words: list[str], context: JobContext) -> Iterator[Command]:
    """Yield the commands that a client runs for these words, also through `sh -c`."""
    words, _ = unwrap(words, {})
    if len(words) > 2 and words[0].rsplit("/", 1)[-1] in SHELLS and words[1].startswith("-") and "c" in words[1]:
        yield from evaluate_script(command, words[2], context)
    elif words:
        yield replace(command, words=[words[0].rsplit("/", 1)[-1], *words[1:]])


def ssh_commands(command: Command, context: JobContext, find_script: FindScript | None = None) -> list[Command]:
    """Return the commands that `ssh` runs, from its arguments or its input."""
    remote = options.skip(options.skip(command.words[1:], SSH_OPTIONS)[1:], SSH_OPTIONS)  # before and after the host
    if options.parse(command.words[1 : len(command.words) - len(remote)], SSH_OPTIONS).has("-f"):
        command = replace(command, fails=False, why=DETACHED, is_output_tested=False)
    text = " ".join(remote)
    shell = options.READS_INPUT.search(text) if command.stdin else None
    if text and (shell is None or not _OPERATORS.isdisjoint(mask_references(text))):
        return evaluate_script(command, text, context, find_script)
    script = f"source {file[1]}" if (file := _FILE.fullmatch(command.stdin)) else command.stdin
    script = create_script(script, command.at).text
    if variables := _ASSIGNMENTS.match(mask_references(text)):
        script = f"export {text[variables.start(1) : variables.end(1)]}\n{script}"
    return evaluate_script(command, script, context, find_script, errexit=shell is not None and "e" in (shell[1] or ""))


def create_script(text: str, at: At) -> Script:
    """Return a script that a job has written. If the text reaches the limit for values, unread code follows it."""
    return Script(f'{text}\neval "$REST"' if len(text) in {MAX_VALUE * 2, MAX_VALUE * 4} else text, lambda _: at)


def follow_logins(commands: list[Command], context: JobContext) -> list[Command]:
    """Replace `ssh` and `su -c` on a server, such as a bastion host, by the commands that they run."""
    followed = []
    for command in commands:
        inner = list(nested_commands(command, context)) if command.name in {"runuser", "ssh", "su"} else []
        for each in inner:
            each.guards, each.test_guards = (*command.guards, *each.guards), None
        followed += inner or [command]
    return followed


def names_script(path: str) -> bool:
    """Return whether a word is the path of a shell script, or a variable such as `$DEPLOY_SCRIPT`."""
    return path.endswith(".sh") or _SCRIPT_VARIABLE.fullmatch(path) is not None


def evaluate_script(
    client: Command,
    text: str,
    context: JobContext,
    find_script: FindScript | None = None,
    *,
    errexit: bool = False,
    variables: Mapping[str, tuple[str, ...]] | None = None,
) -> list[Command]:
    """Return the commands of a script that `client` runs in another shell. They fail the job only if the client does.
    They count toward the limit of the client's script."""
    actions = context.actions
    if actions.evaluated_commands > MAX_COMMANDS:
        return [replace(client, words=[UNREAD])]
    if find_script is not None and STORED_SCRIPT.fullmatch(text.strip()):
        return [replace(client, words=[UNREAD, text.strip()])]

    def read_script(path: str) -> Script | None:
        if find_script is None:
            return None
        written = state.files.get(path) or state.files.get(path.removeprefix("./"), "$")
        if encoded := _ENCODED_FILE.fullmatch(written):
            source = encoded[1] or encoded[2]
            own = client.files.get(source)
            return context.find_script(source) if own is None else create_script(own, client.at)
        if names_script(path) and not written.startswith("$"):
            return create_script(written, client.at)
        script = find_script(path, state.commands, client.at)
        if script is None and state.started_script and path.startswith(f"{WORKSPACE}/"):  # beside the running script
            return find_script(posixpath.relpath(path, locate_script(".", state.folder)), state.commands, client.at)
        if script is None and state.folder and path.lower().endswith(("makefile", ".mk")):  # `find_script` follows `cd`
            return find_script(path.removeprefix(f"{state.folder}/"), state.commands, client.at)
        return script

    state = State(lambda _: client.at, read_script, str, errexit=errexit, variables=dict(variables or {}))
    state.steps, state.repository = actions.evaluated_commands, Repository(find_launched=list_started_words)
    state.exported = set(state.variables)
    try:
        run(text[:MAX_TEXT], state)
        is_complete = len(text) <= MAX_TEXT
    except ShellError, Unreadable:
        is_complete = False
    actions.evaluated_commands = state.steps
    if state.steps > MAX_COMMANDS:
        reason = f"the script has more than {MAX_COMMANDS} commands"
        context.mark_unknown(("touches", "smokes"), reason, client.at, "Divide the script into several steps.")
    for words, at in state.started_programs if find_script is not None else ():
        record_arguments(words, at, context)
    commands = state.commands
    unread = state.unread_code
    for position, texts in reversed(
        unread if is_complete and (unread or not state.unread) else [*unread, (len(commands), [])]
    ):
        if texts and _SETTINGS_FILE.search(texts[0]):
            continue
        paths = [path for path in texts[:1] if names_script(path)]
        commands.insert(position, replace(client, words=[UNREAD, *paths], on_failure=set()))
    for command in commands:
        command.on_failure |= client.on_failure
        command.conditional |= client.conditional
        command.precedes_failure |= client.precedes_failure and not client.fails
        if not client.fails:
            command.fails, command.stops, command.why = False, False, client.why
            command.is_output_tested = client.is_output_tested and len(commands) == 1
    return [command for command in commands if not command.is_expanded]
