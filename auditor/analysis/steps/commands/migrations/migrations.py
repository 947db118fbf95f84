"""Record commands that change the schema of a database, including those that revert a migration."""

import re
from functools import partial
from itertools import pairwise, takewhile

from auditor.analysis.reconciliation.settings import find_unlisted_option
from auditor.analysis.reconciliation.shapes.migrations import is_harmless, is_harmless_sql, is_server
from auditor.analysis.steps import options
from auditor.analysis.steps.commands.migrations import local_databases
from auditor.analysis.steps.commands.migrations.timeouts import disabled_timeouts
from auditor.analysis.steps.commands.migrations.wipes import WipingVerbs, attach_wipe, find_wipe
from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.tools.loading import find_options, list_words
from auditor.analysis.vocabulary.secrets import is_for_database
from auditor.model.record import Remark
from auditor.readers.shell.state import Command
from auditor.readers.text.references import mask_references
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "migrations.yaml")

_RUN_OTHER_CODE = frozenset({"console", "craft", "flask", "kysely", "mix", "payload", "rake"})
"""Tools whose other subcommands have an unknown effect."""
_FRAMEWORKS = _RUN_OTHER_CODE | {"ace", "artisan", "django-admin", "manage.py", "rails"}
"""Tools whose subcommands mostly do other work."""
REPORTS_ONLY = _LISTS.words("reporting_options")
_ALIASES = {"django": "django-admin", "typeorm-ts-node-commonjs": "typeorm", "typeorm-ts-node-esm": "typeorm"}
CLIENTS = _LISTS.words("database_clients")
_OTHER_TOOLS = frozenset({*CLIENTS, *_ALIASES, "dotnet", "efbundle", "prisma"})
_SQL_OPTIONS = frozenset({"--command", "--execute", "-Q", "-c", "-e"})
_BACKWARD_TARGET = re.compile(r"-\d+|0")  # of tern
_SUPABASE_HOSTED = frozenset({"db push", "migration repair"})
_SUPABASE_LOCAL = frozenset({"db reset", "migration down", "migration up"})
"""Commands that change the local database unless an option selects another one."""
_LIQUIBASE_BACK = re.compile(r"rollback(?!.*sql).*", re.IGNORECASE)
_TASK_RUNNERS = frozenset({"just", "make", "npm", "pnpm", "task", "yarn"})
_BUILD_TOOLS = _TASK_RUNNERS | {"gradle", "gradlew", "mvn", "mvnw"}
_GOAL = re.compile(
    r"(?:[\w.:-]*:)?(?P<tool>flyway|liquibase)(?:-maven-plugin(?:@[\w.-]+|:[\w.-]+)?)?:(?P<verb>\w+)"
    r"|(?:[\w:-]*:)?(?P<task>flyway|liquibase)(?P<of>[A-Z]\w*)"
)
_SCRIPT = re.compile(
    r"(?:.*[:_-])?(?:migrat\w*|db|schema)[:_.-](?:.*[:_.-])?(?P<verb>down|rollback|undo|revert|reset|drop|redo|fresh)(?:[:_-].*)?",
    re.IGNORECASE,
)
_FILE = re.compile(r".*\.(?:sql|ddl)", re.IGNORECASE)
_BACK_FILE = re.compile(
    r"(?:.*[/._-])?(?:down|undo|rollback|revert)\.sql|(?:.*/)?U\d[\d._]*__.*\.sql|(?:.*/)?(?:down|rollback|revert|undo)/.*\.sql",
    re.IGNORECASE,
)
_GENERATED_SQL = "generated sql"
"""Key in `Actions.current` after the job has generated SQL that reverts migrations (`down`) or may do so (`unknown`)."""
_LOCAL_DATABASE = "local database"
"""Key in `Actions.current` after the job has created a database on its own machine."""
_STAGE = re.compile(r"(?:^|_)(?:ENV|ENVIRONMENT|STAGE|CONFIG|SETTINGS)(?:_|$)")
_DDL = re.compile(
    r"(?i)\b(?!CREATE\s+(?:LOGIN|ROLE|USER)\s|ALTER\s+(?:LOGIN|ROLE|USER)\s+\S+\s+(?:WITH|PASSWORD|IDENTIFIED)\b)"
    r"(?:ALTER|CREATE|DROP|TRUNCATE|RENAME)\s+\w"
)
"""A statement that changes the schema. A new account or password does not."""
_ACCOUNT = re.compile(r"(?i)\b(?:ALTER|CREATE)\s+(?:LOGIN|ROLE|USER)\s")


def list_changes(tool: str) -> list[str]:
    """Return the verbs with which a program changes the schema or the migration history, [] for other programs."""
    return list_words(tool, "migrating")


def is_tool(program: str) -> bool:
    return program in _OTHER_TOOLS or bool(list_changes(program))


def record_migration(command: Command, context: JobContext) -> bool:
    """Record a command that changes a database. Returns False if the command is not a migration tool."""
    tool, words = _ALIASES.get(command.name, command.name.removesuffix(".exe")), command.words[1:]
    executed_verbs = list(takewhile(lambda word: not word.startswith("-"), words[:2]))
    wipe = "" if "-h" in words[-1:] else find_wipe(tool, words, command)
    if tool == "createdb" and not _has_database_settings(command, context):
        context.actions.current[_LOCAL_DATABASE] = tool
        return True
    if tool == "prisma":
        is_change = len(words) > 1 and words[1] in list_words(tool, f"migrating of {words[0]}")
        executed_verbs += ["rolled-back"] if "--rolled-back" in words else []
    elif tool == "dotnet":
        is_change = words[:2] == ["ef", "database"] and words[2:3] in (["update"], ["drop"])
        executed_verbs = words[2:3] + (["down"] if words[3:4] == ["0"] else [])
        if not is_change:
            _note_generated_script(words, context)
            return False
    elif tool == "efbundle":  # with a target, it can also revert migrations
        target = options.parse(words, frozenset({"--connection"})).verb
        record_change(tool, command, context, " ".join(words), {"": "update", "0": "update down"}.get(target))
        return True
    elif tool in CLIENTS:
        _record_client(tool, command, context)
        return True
    elif tool in _BUILD_TOOLS:
        _record_build_tool(tool, command, context)
        return False
    elif list_changes(tool):
        executed_verbs = [word for word in words if _changes_schema(tool, word)]
        is_change = bool(executed_verbs) and "-h" not in words
        if tool in {"alembic", "flask"} and ("--sql" in words or (tool == "flask" and "db" not in words)):
            is_change = False
        if tool in {"manage.py", "django-admin"} and words[-1:] == ["zero"]:
            executed_verbs.append("zero")
        if tool in {"rails", "rake"} and "VERSION=0" in words:
            executed_verbs.append("down")
        if tool == "tern" and any(map(_BACKWARD_TARGET.fullmatch, words)):
            executed_verbs.append("down")
        if not executed_verbs and _has_variable_verb(tool, words) and REPORTS_ONLY.isdisjoint(words):
            record_change(tool, command, context, " ".join(words), None)
            return True
        if tool in _RUN_OTHER_CODE and not (is_change or wipe):
            return False
    else:
        return False
    if wipe and "--force" in words:  # Doctrine then prints the SQL and also runs it
        words = [word for word in words if word != "--dump-sql"]
    if (is_change or wipe) and REPORTS_ONLY.isdisjoint(words):
        record_change(tool, command, context, " ".join(words), attach_wipe(" ".join(executed_verbs), wipe))
    elif tool in _FRAMEWORKS:
        _doubt_with_login(command, context)
    return True


def _changes_schema(tool: str, verb: str) -> bool:
    return verb in list_changes(tool) or (tool == "liquibase" and _LIQUIBASE_BACK.fullmatch(verb) is not None)


def only_migrates(tool: str) -> bool:
    """Return whether a program does no other work than that on migrations, so that its subcommand shows its effect."""
    return tool not in _FRAMEWORKS


def _note_generated_script(words: list[str], context: JobContext) -> None:
    """Note `dotnet ef migrations script FROM TO`. If `TO` is the earlier migration, the SQL reverts migrations."""
    operands = options.parse(words, find_options("dotnet", "ef")).positional
    if operands[:3] == ["ef", "migrations", "script"] and operands[4:] and operands[3] != "0":
        context.actions.current[_GENERATED_SQL] = "down" if operands[4] == "0" else "unknown"


def find_sql_direction(words: list[str], context: JobContext) -> str | None:
    """Return `run` or `down` for a command that runs SQL files, None if the pipeline may generate SQL that reverts."""
    if any(map(_BACK_FILE.fullmatch, words)):
        return "down"
    notes = {job.current.get(_GENERATED_SQL) for job in context.jobs}
    return "down" if "down" in notes else None if "unknown" in notes else "run"


def _has_variable_verb(tool: str, words: list[str]) -> bool:
    """Return whether a variable can select a subcommand that migrates, as in `knex migrate:$NAME`."""
    operands = [word for word in words if not word.startswith("-")]
    starts = [word.partition("$")[0] for word in operands if "$" in word]
    if any(verb.startswith(start) for start in starts if start.endswith(":") for verb in list_changes(tool)):
        return True
    return tool not in _FRAMEWORKS and starts == [""] * len(operands) != []


def record_hosted_migration(command: Command, context: JobContext) -> None:
    """Record a change of a database of Supabase or Astro DB. Other effects of the command stay unknown."""
    words = command.words[1:]
    if command.name == "astro" and words[:2] == ["db", "push"] and REPORTS_ONLY.isdisjoint(words):
        record_change("astro", command, context, " ".join(words), "db reset" if "--force-reset" in words else "db push")
    if command.name != "supabase" or not REPORTS_ONLY.isdisjoint(words) or "--local" in words:
        return
    arguments = options.parse(words, find_options("supabase"))
    verbs = " ".join(arguments.positional[:2]).replace("migrations ", "migration ")
    is_hosted = arguments.is_on("--linked") or arguments.has("--db-url")
    if verbs in _SUPABASE_HOSTED or (is_hosted and verbs in _SUPABASE_LOCAL):
        record_change(command.name, command, context, " ".join(words), verbs)


def names_reverting_script(name: str) -> bool:
    """Return whether the name of a script indicates that it reverts migrations, such as `db:migrate:undo`."""
    return _SCRIPT.fullmatch(name) is not None


def _record_build_tool(tool: str, command: Command, context: JobContext) -> None:
    """Record Maven goals and Gradle tasks that run migrations, and scripts whose names say that they revert one."""
    for word in command.words[1:]:
        if goal := _GOAL.fullmatch(word):
            verb = goal["verb"] or goal["of"][0].lower() + goal["of"][1:]
            name = goal["tool"] or goal["task"]
            if (wipe := find_wipe(name, [verb], command)) or _changes_schema(name, verb):
                record_change(name, command, context, " ".join(command.words), attach_wipe(verb, wipe))
        elif tool in _TASK_RUNNERS and not command.is_expanded and (script := _SCRIPT.fullmatch(word)):
            record_change(tool, command, context, " ".join(command.words), script["verb"].lower())


def list_statements(command: Command) -> list[str]:
    """Return the SQL in the arguments and the input of a database client."""
    texts = [
        word
        for before, word in pairwise(command.words)
        if " " in mask_references(word)
        or word.startswith("\\")
        or (before in _SQL_OPTIONS and not word.startswith("-"))
    ]
    return [*texts, command.stdin] if command.stdin else texts


def _record_client(tool: str, command: Command, context: JobContext) -> None:
    """Record a database client that runs SQL files or statements that change the schema."""
    words = command.words[1:]
    record = partial(record_change, tool, command, context, " ".join(words))
    files = [re.sub(r"\A(?:-f|--file=|-i|@)", "", word) for word in words if _FILE.fullmatch(word)]
    statements = " ".join(list_statements(command))
    if tool in {"dropdb", "dropuser"}:
        record("drop")
    elif tool == "pg_restore":
        if {"-c", "--clean"} & set(words):
            record("clean")
    elif _BACK_FILE.search(statements):
        record("down")
    elif files or re.search(r"\.sql\b", statements):
        record(find_sql_direction(files, context))
    elif _DDL.search(statements):
        record("run")
    elif _ACCOUNT.search(statements):
        record("", kind="change")
    elif not is_harmless_sql(";".join(list_statements(command))):
        _doubt_with_login(command, context)


def _doubt_with_login(command: Command, context: JobContext) -> None:
    """Record a command of a framework or client as unknown, if it gets the credential of a database and is not listed."""
    is_listed = is_harmless(command.words) or is_server(command.words)
    if not is_listed and context.has_database_login(" ".join(command.words)):
        context.add_unknown_call(command)


def forget_local_database(context: JobContext) -> None:
    """Record that commands run in containers or on servers, which have their own database settings."""
    context.actions.current.pop(_LOCAL_DATABASE, None)


def _has_database_settings(command: Command, context: JobContext) -> bool:
    """Return whether the arguments, variables or secrets of a command may select a database on another machine."""
    names = [*command.variables, *command.prefix]
    return (
        context.actions.has_tunnel
        or bool(context.secrets_like(is_for_database))
        or any(is_for_database(name) or _STAGE.search(name) for name in names)
        or any(word.startswith("-") or set(word) & set("$=:") for word in command.words[1:])
    )


def record_change(
    tool: str,
    command: Command,
    context: JobContext,
    text: str,
    verbs: str | None,
    disabled: list[Remark] | None = None,
    *,
    kind: str = "migrate",
) -> None:
    """Record a migration or another change. `verbs`: the subcommands of the tool, None for a script that was not read."""
    if local_databases.is_temporary(command, text, context):
        return
    if _LOCAL_DATABASE in context.actions.current and not _has_database_settings(command, context):
        return
    variables = map(command.variable, ("GOOSE_DBSTRING", "DATABASE_URL", "FLYWAY_URL", "LIQUIBASE_COMMAND_URL"))
    secrets = context.secrets_in(text) or [name for value in variables for name in context.secrets_in(value)]
    wipe = ""
    if isinstance(verbs, WipingVerbs):
        wipe = verbs.wipe if secrets or not local_databases.is_for_tests(command, context) else ""
        if not (verbs := str(verbs)) and not wipe:
            return
    record_touch(
        context,
        command.at,
        kind,
        tool,
        credentials=secrets or context.secrets_like(is_for_database),
        command=verbs,
        why="" if command.fails else command.why,
        disabled=[*disabled_timeouts(command), *(disabled or [])],
        unread=verbs is None,
        wipe=wipe,
        unlisted_option=_find_option(tool, command, verbs, context) if verbs and not wipe else "",
    )


def _find_option(tool: str, command: Command, verbs: str, context: JobContext) -> str:
    """Return the outline of the first option of a migration tool that is neither listed nor among its `verbs`."""
    if tool in CLIENTS or not is_tool(tool) or names_reverting_script(f"db:{verbs}"):  # this is a finding already
        return ""
    words = [word for word in command.words[1:] if word.lstrip("-") not in verbs.replace("--", "").split()]
    if command.name in _BUILD_TOOLS:  # its other options do not reach the plugin
        words = [f"-{word.partition('.')[2]}" for word in words if word.startswith((f"-D{tool}.", f"-P{tool}."))]
    option = find_unlisted_option(tool, words)
    return option and context.outline(f"{tool} {remove_marks(option)}").partition(" ")[2]
