"""Record commands that change the schema of a database, including those that revert a migration."""

from __future__ import annotations

import re

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.migrations import local_databases
from auditor.analysis.steps.commands.migrations.timeouts import disabled_timeouts
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.vocabulary.secrets import is_for_database
from auditor.model.record import Remark
from auditor.readers.shell.state import Command
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "migrations.yaml")

# Tool -> verbs that change the schema, revert migrations or change the migration history.
_RAILS = (
    "db:migrate db:rollback db:migrate:down db:migrate:redo db:migrate:reset db:schema:load "
    "db:structure:load db:drop db:reset db:setup db:purge db:truncate_all db:prepare"
)
_SEQUELIZE = "db:migrate db:migrate:undo db:migrate:undo:all db:drop"
_ALEMBIC = "upgrade downgrade stamp"
CHANGES: dict[str, frozenset[str]] = {
    tool: frozenset(verbs.split())
    for tool, verbs in {
        "goose": "up up-to up-by-one down down-to redo reset fix",
        "flyway": "migrate undo repair clean baseline",
        "liquibase": (
            "update update-count update-to-tag updateCount updateToTag update-testing-rollback "
            "updateTestingRollback update-one-changeset changelog-sync clear-checksums drop-all dropAll"
        ),
        "alembic": _ALEMBIC,
        "flask": _ALEMBIC,
        "migrate": "up down goto drop force",
        "golang-migrate": "up down goto drop force",
        "sql-migrate": "up down redo skip",
        "tern": "migrate",
        "dbmate": "up migrate rollback down drop",
        "atlas": "apply down clean",
        "sqitch": "deploy revert rebase checkout",
        "yoyo": "apply rollback reapply develop unmark break-lock",
        "pgroll": "start complete rollback",
        "sea-orm-cli": "up down fresh refresh reset",
        "sqlx": "run revert drop reset",
        "diesel": "run revert redo reset",
        "knex": "migrate:latest migrate:up migrate:down migrate:rollback",
        "sequelize": _SEQUELIZE,
        "sequelize-cli": _SEQUELIZE,
        "typeorm": "migration:run migration:revert schema:sync schema:drop",
        "mikro-orm": "migration:up migration:down migration:fresh schema:drop schema:update schema:fresh",
        "node-pg-migrate": "up down redo",
        "db-migrate": "up down reset",
        "drizzle-kit": "migrate push push:mysql push:pg push:sqlite drop",
        "gh-ost": "--execute",
        "pt-online-schema-change": "--execute",
        "skeema": "push",
        "phinx": "migrate rollback",
        "mix": "ecto.migrate ecto.rollback ecto.drop ecto.reset",
        "rails": _RAILS,
        "rake": _RAILS,
        "manage.py": "migrate flush sqlflush reset_db",
        "django-admin": "migrate flush reset_db",
        "craft": "up migrate migrate/all migrate/up",
        "artisan": "migrate migrate:rollback migrate:reset migrate:refresh migrate:fresh db:wipe",
        "console": (
            "doctrine:migrations:migrate doctrine:migrations:execute doctrine:schema:drop doctrine:schema:update "
            "doctrine:database:drop"
        ),
    }.items()
}
_FRAMEWORKS = frozenset({"artisan", "console", "craft", "django-admin", "flask", "manage.py", "mix", "rails", "rake"})
"""Tools whose subcommands mostly do other work."""
REPORTS_ONLY = _LISTS.words("reporting_options")
_ALIASES = {"django": "django-admin", "typeorm-ts-node-commonjs": "typeorm", "typeorm-ts-node-esm": "typeorm"}
CLIENTS = _LISTS.words("database_clients")
TOOLS = frozenset(CHANGES) | CLIENTS | frozenset(_ALIASES) | {"dotnet", "efbundle", "prisma"}
_SUPABASE_OPTIONS = frozenset({"--db-url", "--password", "--profile", "--workdir", "-p"})
_SUPABASE_HOSTED = frozenset({"db push", "migration repair"})
_SUPABASE_LOCAL = frozenset({"db reset", "migration down", "migration up"})
"""Commands that change the local database unless an option selects another one."""
_LIQUIBASE_BACK = compile_lazily(r"rollback(?!.*sql).*", re.IGNORECASE)
_BUILD_TOOLS = frozenset({"mvn", "mvnw", "gradle", "gradlew", "npm", "yarn", "pnpm", "task", "just", "make"})
_GOAL = compile_lazily(
    r"(?:[\w.:-]*:)?(?P<tool>flyway|liquibase)(?:-maven-plugin(?:@[\w.-]+|:[\w.-]+)?)?:(?P<verb>\w+)"
    r"|(?:[\w:-]*:)?(?P<task>flyway|liquibase)(?P<of>[A-Z]\w*)"
)
_SCRIPT = compile_lazily(
    r"(?:.*[:_-])?(?:migrat\w*|db|schema)[:_.-](?:.*[:_.-])?(?P<verb>down|rollback|undo|revert|reset|drop|redo|fresh)(?:[:_-].*)?",
    re.IGNORECASE,
)
_FILE = compile_lazily(r".*\.(?:sql|ddl)", re.IGNORECASE)
_BACK_FILE = compile_lazily(
    r"(?:.*[/._-])?(?:down|undo|rollback|revert)\.sql|(?:.*/)?U\d[\d._]*__.*\.sql|(?:.*/)?(?:down|rollback|revert|undo)/.*\.sql",
    re.IGNORECASE,
)
_EF_OPTIONS = frozenset(
    {"--configuration", "--context", "--framework", "--output", "--project", "--runtime", "--startup-project"}
    | {"-c", "-o", "-p", "-s"}
)
_GENERATED_SQL = "generated sql"
"""Key in `Actions.current` after the job has generated SQL that reverts migrations (`down`) or may do so (`unknown`)."""
_LOCAL_DATABASE = "local database"
"""Key in `Actions.current` after the job has created a database on its own machine."""
_STAGE = compile_lazily(r"(?:^|_)(?:ENV|ENVIRONMENT|STAGE|CONFIG|SETTINGS)(?:_|$)")
_DDL = compile_lazily(
    r"(?i)\b(?!CREATE\s+(?:LOGIN|ROLE|USER)\s|ALTER\s+(?:LOGIN|ROLE|USER)\s+\S+\s+(?:WITH|PASSWORD|IDENTIFIED)\b)"
    r"(?:ALTER|CREATE|DROP|TRUNCATE|RENAME)\s+\w"
)
"""A statement that changes the schema. A new account or password does not."""
_ACCOUNT = compile_lazily(r"(?i)\b(?:ALTER|CREATE)\s+(?:LOGIN|ROLE|USER)\s")


def record_migration(command: Command, context: JobContext) -> bool:
    """Record a command that changes a database. Returns False if the command is not a migration tool."""
    tool, words = _ALIASES.get(command.name, command.name.removesuffix(".exe")), command.words[1:]
    executed_verbs = words[:2]
    if tool == "createdb" and not _has_database_settings(command, context):
        context.actions.current[_LOCAL_DATABASE] = tool
        return True
    if tool == "prisma":
        is_change = words[:2] in (
            ["migrate", "deploy"],
            ["migrate", "reset"],
            ["migrate", "dev"],
            ["db", "push"],
            ["db", "execute"],
            ["migrate", "resolve"],
        )
        executed_verbs += ["rolled-back"] if "--rolled-back" in words else []
    elif tool == "dotnet":
        is_change, executed_verbs = (
            words[:2] == ["ef", "database"] and words[2:3] in (["update"], ["drop"]),
            words[2:3] + (["down"] if words[3:4] == ["0"] else []),
        )
        if not is_change:
            _note_generated_script(words, context)
            return False
    elif tool == "efbundle":  # with a target, it can also revert migrations
        target = options.parse(words, frozenset({"--connection"})).verb
        record_change(tool, command, context, " ".join(words), {"": "update", "0": "update down"}.get(target))
        return True
    elif tool in CLIENTS:
        return _record_client(tool, command, context)
    elif tool in _BUILD_TOOLS:
        _record_build_tool(tool, command, context)
        return False
    elif tool in CHANGES:
        verbs = CHANGES[tool]
        executed_verbs = [
            word for word in words if word in verbs or (tool == "liquibase" and _LIQUIBASE_BACK.fullmatch(word))
        ]
        is_change = bool(executed_verbs) and "-h" not in words
        if tool in {"alembic", "flask"} and ("--sql" in words or (tool == "flask" and "db" not in words)):
            is_change = False
        if tool in {"manage.py", "django-admin"} and words[-1:] == ["zero"]:
            executed_verbs.append("zero")
        if tool in {"rails", "rake"} and "VERSION=0" in words:
            executed_verbs.append("down")
        if tool == "tern" and any(_is_backward_target(word) for word in words):
            executed_verbs.append("down")
        if not executed_verbs and _has_variable_verb(tool, words) and REPORTS_ONLY.isdisjoint(words):
            record_change(tool, command, context, " ".join(words), None)
            return True
        if tool in {"flask", "mix", "console", "craft", "rake"} and not is_change:
            return False
    else:
        return False
    if is_change and REPORTS_ONLY.isdisjoint(words):
        record_change(tool, command, context, " ".join(words), " ".join(executed_verbs))
    return True


def only_migrates(tool: str) -> bool:
    """Return whether a program does no other work than that on migrations, so that its subcommand shows its effect."""
    return tool not in _FRAMEWORKS


def _note_generated_script(words: list[str], context: JobContext) -> None:
    """Note `dotnet ef migrations script FROM TO`. If `TO` is the earlier migration, the SQL reverts migrations."""
    operands = options.parse(words, _EF_OPTIONS).positional
    if operands[:3] == ["ef", "migrations", "script"] and operands[4:] and operands[3] != "0":
        context.actions.current[_GENERATED_SQL] = "down" if operands[4] == "0" else "unknown"


def find_sql_direction(words: list[str], context: JobContext) -> str | None:
    """Return `run` or `down` for a command that runs SQL files, None if the pipeline may generate SQL that reverts."""
    if any(map(_BACK_FILE.fullmatch, words)):
        return "down"
    notes = {job.current.get(_GENERATED_SQL) for job in (context.actions, *context.earlier_jobs.values())}
    return "down" if "down" in notes else None if "unknown" in notes else "run"


def _has_variable_verb(tool: str, words: list[str]) -> bool:
    """Return whether a variable can select a subcommand that migrates, as in `knex migrate:$NAME`."""
    operands = [word for word in words if not word.startswith("-")]
    starts = [word.partition("$")[0] for word in operands if "$" in word]
    if any(verb.startswith(start) for start in starts if start.endswith(":") for verb in CHANGES[tool]):
        return True
    return tool not in _FRAMEWORKS and starts == [""] * len(operands) != []


def record_hosted_migration(command: Command, context: JobContext) -> None:
    """Record a change of a database of Supabase or Astro DB. Other effects of the command stay unknown."""
    words = command.words[1:]
    if command.name == "astro" and words[:2] == ["db", "push"] and REPORTS_ONLY.isdisjoint(words):
        record_change("astro", command, context, " ".join(words), "db reset" if "--force-reset" in words else "db push")
    if command.name != "supabase" or not REPORTS_ONLY.isdisjoint(words) or "--local" in words:
        return
    arguments = options.parse(words, _SUPABASE_OPTIONS)
    verbs = " ".join(arguments.positional[:2]).replace("migrations ", "migration ")
    is_hosted = arguments.is_on("--linked") or arguments.has("--db-url")
    if verbs in _SUPABASE_HOSTED or (is_hosted and verbs in _SUPABASE_LOCAL):
        record_change(command.name, command, context, " ".join(words), verbs)


def _is_backward_target(word: str) -> bool:
    """Return whether an argument of tern selects an earlier version."""
    return re.fullmatch(r"-\d+|0", word) is not None


def names_reverting_script(name: str) -> bool:
    """Return whether the name of a script indicates that it reverts migrations, such as `db:migrate:undo`."""
    return _SCRIPT.fullmatch(name) is not None


def _record_build_tool(tool: str, command: Command, context: JobContext) -> None:
    """Record Maven goals and Gradle tasks that run migrations, and scripts whose names say that they revert one."""
    for word in command.words[1:]:
        goal = _GOAL.fullmatch(word)
        script = (
            _SCRIPT.fullmatch(word)
            if tool in {"npm", "yarn", "pnpm", "task", "just", "make"} and not command.is_expanded
            else None
        )
        if goal is not None:
            verb = goal["verb"] or goal["of"][0].lower() + goal["of"][1:]
            name = goal["tool"] or goal["task"]
            if verb in CHANGES[name] or (name == "liquibase" and _LIQUIBASE_BACK.fullmatch(verb)):
                record_change(name, command, context, " ".join(command.words), verb)
        elif script is not None:
            record_change(tool, command, context, " ".join(command.words), script["verb"].lower())


def _record_client(tool: str, command: Command, context: JobContext) -> bool:
    """Record a database client that runs SQL files or statements that change the schema."""
    words = command.words[1:]
    if tool in {"dropdb", "dropuser"}:
        record_change(tool, command, context, " ".join(words), "drop")
        return True
    if tool == "pg_restore":
        if {"-c", "--clean"} & set(words):
            record_change(tool, command, context, " ".join(words), "clean")
        return True
    files = [re.sub(r"\A(?:-f|--file=|-i|@)", "", word) for word in words if _FILE.fullmatch(word)]
    statements = " ".join([*[word for word in words if " " in word], command.stdin])
    if _BACK_FILE.search(statements):
        record_change(tool, command, context, " ".join(words), "down")
    elif files or re.search(r"\.sql\b", statements):
        record_change(tool, command, context, " ".join(words), find_sql_direction(files, context))
    elif _DDL.search(statements):
        record_change(tool, command, context, " ".join(words), "run")
    elif _ACCOUNT.search(statements):
        record_change(tool, command, context, " ".join(words), "", kind="change")
    return True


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
    secrets = context.secrets_in(text)
    variable_secrets = [
        name
        for key in ("GOOSE_DBSTRING", "DATABASE_URL", "FLYWAY_URL", "LIQUIBASE_COMMAND_URL")
        for name in context.secrets_in(command.variable(key))
    ]
    record_touch(
        context,
        command.at,
        kind,
        tool,
        credentials=secrets or variable_secrets or context.secrets_like(is_for_database),
        command=verbs,
        why="" if command.fails else command.why,
        disabled=[*disabled_timeouts(command), *(disabled or [])],
        unread=verbs is None,
    )
