"""Record migrations that run through a script of the project, a job of a cloud, or a script on a server."""

import re
import shlex
from collections.abc import Iterable, Sequence

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import launchers, nested
from auditor.analysis.steps.commands.checks.smoke_tests import STEP_NAME
from auditor.analysis.steps.commands.migrations import local_databases, migration_names, migrations
from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.scripts import tasks
from auditor.readers.shell.state import Command
from auditor.readers.text.word_lists import WordLists
from auditor.words import clip

_LISTS = WordLists(__file__, "migrations.yaml")
_RUNNERS = _LISTS.words("script_runners")
_SUFFIX = re.compile(r"\.(?:[cm]?[jt]s|py|rb|php|go|sh)\Z|/main\.go\Z")
_MODULE = re.compile(r"(?:\w+\.)+(\w*migrat\w+)")
"""The program that `python -m shop.migrate` starts."""
_BACKWARD = frozenset({"down", "revert", "rollback", "undo"})
"""Operands that leave a script a migration, although it does not apply one."""
_JOB_OPTIONS = frozenset({"--image", "--name", "--profile", "--project", "--region", "--task-definition", "-n"})
_FUNCTION_OPTIONS = ("--data", "--function", "--function-name", "--payload", "-d", "-f")
_MAX_TASK_WORDS = 500
_DEFINES_TASK = re.compile(r"(?i)container_?definitions|containerapp job|register-task-definition|run jobs")
_TASK_COMMAND = re.compile(r"(?i)(?<![\w /])(?:args|command|entrypoint)\b| (?:command|entrypoint) ?[:=]")
_SEARCH_TOOLS = frozenset({"ack", "ag", "ast-grep", "rg", "ugrep"})
_COMMAND_START = re.compile(
    r"$|\S*[=/]|(?:bunx?|bundle|docker|env|exec|np[mx]|php|pipenv|pnpm|poetry|python3?|sudo|uvx?|yarn)\b"
    r"|(?:nice|nohup|time|timeout|xargs)\b|[a-z].* -[\w-]"
)
_SQL_CLIENT = re.compile(r"(?i)^(?!.*\.(?:[cm]?[jt]s|py|rb|sh)$).*(?:postgres|sql)")
SENT = "`aws ssm send-command` does not wait for the script"
_STARTED_JOB = "`az containerapp job start` does not wait for the job"
_RESULTS = {
    **dict.fromkeys(("command-executed", "get-command-invocation", "list-command-invocations", "list-commands"), SENT),
    **dict.fromkeys(("task", "tasks"), nested.STARTED_CF_TASK),
    "describe-tasks": nested.STARTED_TASK,
    "execution": _STARTED_JOB,
}
"""Subcommand that reads the result of a task -> the reason that it puts in doubt."""


def record_named_migration(command: Command, context: JobContext, *, is_local: bool = True) -> None:
    """Record a script or cloud job whose name says that it migrates. Its other effects stay unknown. `is_local`: it runs
    in the checkout of the job."""
    if command.is_expanded:
        return
    if command.name in {"aws", "az", "cf", "gcloud", "serverless", "sls"}:
        _record_cloud_job(command, context)
        _record_function_call(command, context)
    elif _names_migration(command):
        if migration_names.names_only_migration(_find_script_name(command)):  # other words can name a deployment
            context.actions.migration_scripts.add(remove_marks(clip(" ".join(command.words))))
        if context.actions.is_migration_task:
            return
        first = len(context.actions.touches)
        verbs = _read_direction(command, context, is_local=is_local)
        migrations.record_change(command.name, command, context, " ".join(command.words), verbs)
        _mark_unknown_order(_find_script_name(command), first, context)


def _read_direction(command: Command, context: JobContext, *, is_local: bool) -> str | None:
    """Return the subcommands that a script runs, such as `up`. Return None if its effect is unknown."""
    from auditor.analysis.steps.commands.migrations import migration_libraries, migration_sources

    path = tasks.find_script_path(command)
    if is_local and not (command.started_count or "eval" in command.words or migration_sources.is_compiled(path)):
        return "up" if path and migration_libraries.only_migrates_forward(path, command, context) else None
    return migration_sources.find_text_direction(shlex.join(command.words), command, context)


def record_titled_migration(title: str, commands: Sequence[Command], context: JobContext, *, since: int) -> None:
    """Record the last of the unknown commands of a step that is named like a migration. `since`: the position of the
    step in `Actions.touches`. A migration that was recognized there takes precedence."""
    if not migration_names.is_migration_title(title):
        return
    if all(touch.verb != "migrate" for touch in context.actions.touches[since:]):
        candidates = [each for each in commands if not migration_names.names_other_work(" ".join(each.words[:3]))]
        for command in candidates[-1:]:
            _record_possible_script(command, context)
        _mark_unknown_order(title, since, context)


def _mark_unknown_order(name: str, first: int, context: JobContext) -> None:
    """Mark it as unknown whether the migrations from the position `first` stop a deployment by the same command."""
    touches = context.actions.touches
    if migration_names.also_names_deployment(name):
        touches[first:] = [
            replace(each, fails=None) if each.command is None and each.fails else each for each in touches[first:]
        ]


def _record_possible_script(command: Command, context: JobContext) -> None:
    """Record a migration by a command that may also deploy. A job with services and without credentials only tests it."""
    if context.actions.has_services and not (context.environment or context.secrets or context.identity_tokens):
        return
    if migrations.REPORTS_ONLY.isdisjoint(command.words) and not context.actions.is_migration_task:
        files = [word for word in command.words[1:] if word.endswith(".sql") and "$" not in word.rpartition("/")[2]]
        verbs = migrations.find_sql_direction(files, context) if files and _SQL_CLIENT.search(command.name) else None
        migrations.record_change(command.name, command, context, " ".join(command.words), verbs)


def _names_migration(command: Command) -> bool:
    """Return whether the name and the arguments of a script indicate that it applies migrations."""
    name = _find_script_name(command)
    reverts = any(map(migrations.names_reverting_script, name.split()[:1]))
    return migration_names.names_migration(name) and not reverts


def _find_script_name(command: Command) -> str:
    """Return the name of a script or task with its operands. Return "" if the name does not mention migrations, or an
    option prevents them."""
    words = command.words
    if command.name in _RUNNERS:
        words = [word for word in launchers.own_arguments(command) if word != "run"]
    elif words[1:-1] == ["eval"] and (function := _MODULE.fullmatch(words[2].removesuffix("()"))):  # an Elixir release
        words = [function[1]]
    elif module := _MODULE.fullmatch(" ".join(words[:1])):
        words = [module[1], *words[1:]]
    elif not (len(words) == 1 if command.name == "migrate" else "/" in words[0]):  # golang-migrate has arguments
        return ""
    operands = [word for word in words if not word.startswith("-")]
    if not operands or not migrations.REPORTS_ONLY.isdisjoint(words):
        return ""
    name = _SUFFIX.sub("", operands[0]).rpartition("/")[2]
    others = [word for word in operands[1:] if word not in _BACKWARD]
    return " ".join([name, *others]) if migration_names.mentions_migration(name) else ""


def find_cloud_job(command: Command) -> str:
    """Return the name of the job or task in a command of a cloud client, "" for other commands. A variable such as
    `$MIGRATION_JOB` gives the name `migration_job`."""
    arguments = options.parse(command.words, _JOB_OPTIONS)
    words = [word for word in arguments.positional if word not in {"alpha", "beta"}]
    name = "".join(words[4:5]) if words[1:3] == ["run", "jobs"] else ""
    if words[1:3] == ["containerapp", "job"] or "run-task" in words[1:3]:
        name = arguments.last("--task-definition", "--name", "-n")
    variable = remove_marks(name).strip("${} ").rpartition(".")[2].lower() if name.count("$") == 1 else ""
    is_named = variable.replace("-", "_").isidentifier() and migration_names.mentions_migration(variable)
    return variable if is_named else name


def _find_task_weakness(command: Command) -> str | None:
    """Return why a command does not wait for the task that it starts, "" if it waits, None if it starts no task."""
    arguments = options.parse(command.words[1:], _JOB_OPTIONS)
    waits = arguments.is_on("--wait", "-w")
    match [word for word in arguments.positional if word not in {"alpha", "beta"}]:
        case ["run", "jobs", verb, *_] if verb == "execute" or waits or arguments.is_on("--execute-now"):
            return "" if waits else "`gcloud run jobs` does not wait without `--wait`"
        case ["run-task", *_]:
            return "" if waits else nested.STARTED_CF_TASK
        case ["ecs", "run-task", *_]:
            return "" if waits else nested.STARTED_TASK  # `--wait` stands for an input of its action
        case ["containerapp", "job", "start", *_]:
            return _STARTED_JOB
    return None


def note_task_command(command: Command, context: JobContext) -> None:
    """Note whether a command gives a cloud task another command than its definition in the repository."""
    if command.name in {"aws", "az", "gcloud", "jq", "yq"} and _DEFINES_TASK.search(text := " ".join(command.words)):
        context.actions.sets_task_command |= _TASK_COMMAND.search(text) is not None


def _record_cloud_job(command: Command, context: JobContext) -> None:
    """Record the start of a task that migrates according to its name, its command or its step. A migration tool in its
    command takes precedence."""
    why, name = _find_task_weakness(command), find_cloud_job(command)
    words = command.words
    if name and command.name != "aws":  # a later command can start the job
        key = f"options of task {name}"
        earlier = context.actions.current.get(key, "")
        words = [*earlier.split("\0"), *words]
        is_optional = command.conditional and why is None and _TASK_COMMAND.search(" ".join(command.words))
        context.actions.current[key] = "\0".join([*words[-_MAX_TASK_WORDS:], *(["--command="] if is_optional else [])])
    if why is None or any(each.verb == "migrate" and each.at == command.at for each in context.actions.touches):
        return
    inner = [launchers.started_program(each) or each for each in nested.nested_commands(command, context)]
    title = context.actions.current.get(STEP_NAME, "")
    is_named = migration_names.mentions_migration(name) or migration_names.is_migration_title(title)
    if any(map(_names_migration, inner)) or (is_named and not any(migrations.is_tool(each.name) for each in inner)):
        command = replace(command, fails=False, why=why) if why and command.fails else command
        if inner:
            verbs = _read_direction(inner[0], context, is_local=False) if len(inner) == 1 else None
        else:
            from auditor.analysis.steps.commands.migrations import migration_tasks

            settings = options.parse(words, _JOB_OPTIONS | {"--args", "--command"})
            verbs = migration_tasks.find_direction(name, settings, command, context)
        migrations.record_change(command.name, command, context, " ".join(command.words), verbs)


def _record_function_call(command: Command, context: JobContext) -> None:
    """Record the call of a Lambda function that migrates according to its name, its payload or its step. `aws` and
    asynchronous calls succeed if the function fails, so only a later check of the response can stop the job."""
    arguments = options.parse(command.words[1:], _JOB_OPTIONS | {*_FUNCTION_OPTIONS})
    if arguments.positional[:2] != ["lambda", "invoke"] and arguments.verb != "invoke":
        return
    text = " ".join(arguments.all(*_FUNCTION_OPTIONS))
    is_named = migration_names.mentions_migration(text) and not migration_names.names_other_work(text)
    if is_named or migration_names.is_migration_title(context.actions.current.get(STEP_NAME, "")):
        touches, first = context.actions.touches, len(context.actions.touches)
        migrations.record_change(command.name, command, context, " ".join(command.words), None)
        if command.name == "aws" or arguments.has("--type", "-t"):
            touches[first:] = [replace(each, fails=None) if each.fails else each for each in touches[first:]]


def record_wrapped_migration(command: Command, context: JobContext) -> None:
    """Record a migration tool in the arguments of an unknown program, which may ignore its failure."""
    words = " ".join(command.words[1:]).split()
    start = next((index for index, word in enumerate(words) if _names_tool(word.rpartition("/")[2])), None)
    touches, first = context.actions.touches, len(context.actions.touches)
    if start is None or any(each.verb == "migrate" and each.at == command.at for each in touches):
        return
    if command.name in _SEARCH_TOOLS or _is_in_sentence(words[start], command):
        return
    if not migration_names.names_other_work(" ".join([command.name, *words[:start][:1]])):
        migrations.record_migration(replace(command, words=words[start:]), context)
        touches[first:] = [replace(each, fails=None) if each.fails else each for each in touches[first:]]


def _names_tool(word: str) -> bool:
    return word == "prisma" or (word != "migrate" and bool(migrations.list_changes(word)))


def _is_in_sentence(tool: str, command: Command) -> bool:
    """Return whether the argument that names a tool is a text, and not a command."""
    lines = (line for word in command.words[1:] for line in word.splitlines())
    words = next(parts for line in lines if tool in (parts := line.split()))
    before = " ".join(words[: words.index(tool)])
    return _COMMAND_START.match(before.rpartition("&&")[2].rpartition(";")[2].strip()) is None


def record_server_migrations(commands: Iterable[Command], context: JobContext) -> None:
    """Record the migrations among commands on a server, including those in its containers."""
    for outer in commands:
        migrations.forget_local_database(context)
        local_databases.note_server(context)
        recorded: list[str] = []
        contained = nested.container_command(outer) if outer.words[:2] == ["docker", "run"] else None
        started = nested.unwrap_command(contained, contained.words, context) if contained is not None else ()
        for inner in (outer, *(list(nested.nested_commands(outer, context)) or started)):
            if len(inner.words) < len(recorded) and recorded[-len(inner.words) :] == inner.words:
                continue  # the arguments of the previous command
            command = launchers.started_program(inner) or inner
            if command.name == nested.UNREAD and command.words[1:]:
                command = replace(command, words=[f"./{command.words[1]}"])
            is_tool = migrations.record_migration(command, context)
            record_named_migration(command, context, is_local=False)
            if "$" in command.name and " " not in "".join(command.words[1:2]):  # as in `$PHP artisan migrate`
                record_wrapped_migration(command, context)
            recorded = inner.words if is_tool or _names_migration(command) else recorded


def mark_sent_migrations(first: int, context: JobContext) -> None:
    """Mark the migrations from the position `first` in `Actions.touches` as sent with `aws ssm send-command`."""
    touches = context.actions.touches
    for index, touch in enumerate(touches[first:], first):
        if touch.verb == "migrate" and touch.fails:
            touches[index] = replace(touch, fails=False, why=SENT)


def mark_awaited_migrations(words: list[str], context: JobContext) -> None:
    """Mark it as unknown whether the sent migrations fail the job, if a cloud client reads their result."""
    touches = context.actions.touches
    if words[:1] == ["curl"] and any("/tasks" in word for word in words):  # the API of Cloud Foundry
        words = ["tasks"]
    for why in filter(None, map(_RESULTS.get, words[:3])):
        touches[:] = [replace(touch, fails=None, why="") if touch.why == why else touch for touch in touches]
