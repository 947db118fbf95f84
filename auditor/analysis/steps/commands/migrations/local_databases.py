"""Determine whether a migration changes a database that exists only during the job."""

import re
from contextlib import suppress

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.checks import smoke_targets
from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.hooks.docker import compose
from auditor.analysis.vocabulary.purposes import stages_of_arguments
from auditor.analysis.vocabulary.secrets import is_for_database, may_deploy_with
from auditor.analysis.vocabulary.stages import mentions_production
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable

_STARTS = re.compile(
    r"(?:docker|podman)(?:[ -]compose .*\bup| run) .*(?:\bdb\b|database|mariadb|mssql|mysql|postg)"
    r"|(?:service|systemctl)(?=.* (?:re)?start\b).* (?:mariadb|mysql|postgres)|pg_ctl(?:cluster)? .*\bstart\b"
)
_ENGINE = re.compile(r"mariadb|mssql|mysql|postg")
_CONTAINER_TOOLS = frozenset({"docker", "docker-compose", "podman"})
_PROXY = re.compile(r"proxy|tunnel|bastion|socat|cloudsql|pgbouncer")
_SETTING = re.compile(r"(?i)(?:^|_)DB|DATABASE|GOOSE|FLYWAY|LIQUIBASE|DSN|POSTGRES|^PG|MYSQL|JDBC")
_ADDRESS = re.compile(r"(?i)(?:HOST(?:NAME)?|UR[IL]|DSN|STRING)$")
_LOCAL_HOST = re.compile(r"(?:^|[@/\s=])(?:localhost|127\.0\.0\.1)(?:$|[:/\s?])")
_MAY_SELECT_HOST = re.compile(r"(?i)[$@]|://|conf|host|server|(?:^| )-[hS]")
_URL = re.compile(r"(?<![\w+])(?!file://)[\w+]{1,40}://")
"""The scheme of a database in a command. `file://` names an input, such as the folder of the migrations."""
_ALEMBIC_URL = re.compile(r"(?m)^sqlalchemy\.url *= *(.*)")
_FILE = re.compile(r"(?:file|sqlite3?(?:\+\w+)?):")
_MODES = ("APP_ENV", "MIX_ENV", "NODE_ENV", "RACK_ENV", "RAILS_ENV")
_LOCAL_PORTS = "local ports"
"""Key in `Actions.current`: `database` after the job has started one, `elsewhere` behind a tunnel or on a server."""
_SQLITE = "sqlite on the runner"
"""Key in `Actions.current`: present while the latest program that the job itself starts is SQLite."""


def note_start(command: Command, context: JobContext) -> None:
    """Note a command that starts a database or a tunnel."""
    current, text = context.actions.current, " ".join(command.words[:40])
    current.pop(_SQLITE, None)
    if command.name == "sqlite3":
        current[_SQLITE] = ""
    is_container = command.name in _CONTAINER_TOOLS
    if _PROXY.search((text if is_container else command.name).lower()) or (
        not is_container and smoke_targets.opens_tunnel(command.words)
    ):
        current[_LOCAL_PORTS] = "elsewhere"
    elif context.actions.has_temporary_machine and (_STARTS.match(text) or _starts_service(command, context)):
        current.setdefault(_LOCAL_PORTS, "database")


def _starts_service(command: Command, context: JobContext) -> bool:
    """Return whether Compose starts a database and no proxy."""
    if command.name not in _CONTAINER_TOOLS:
        return False
    images = " ".join(compose.list_started_images(command, context))
    return _ENGINE.search(images) is not None and _PROXY.search(images.lower()) is None


def note_server(context: JobContext) -> None:
    """Note that commands run on a server, where `localhost` is not the machine of the job."""
    context.actions.current[_LOCAL_PORTS] = "elsewhere"


def _has_login(context: JobContext) -> bool:
    return context.actions.has_identity or any(login.target != "registry" for login in context.actions.logins)


def _may_have_access(context: JobContext) -> bool:
    """Return whether a job has a credential or a runner with which it may reach another database."""
    actions = context.actions
    is_isolated = actions.has_temporary_machine and actions.current.get(_LOCAL_PORTS) != "elsewhere"
    return bool(context.secrets or context.environment or _has_login(context) or not is_isolated)


def is_for_tests(command: Command, context: JobContext) -> bool:
    """Return whether a command selects the test settings of its framework, or a database file on a temporary runner."""
    if address := command.variable("DATABASE_URL"):
        is_local = context.actions.has_temporary_machine and context.actions.current.get(_LOCAL_PORTS) != "elsewhere"
        return is_local and _FILE.match(address) is not None
    selected = options.parse(command.words[1:], frozenset({"--env"})).all("--env")
    return set(selected or filter(None, map(command.variable, _MODES))) == {"test"} and not context.secrets_like(
        is_for_database
    )


def _is_file(command: Command, text: str, context: JobContext) -> bool:
    """Return whether each address of a migration is a file of SQLite on a temporary runner, and it gets no other
    database's secret. Without an address or any access, the file for Alembic counts."""
    actions = context.actions
    if not actions.has_temporary_machine or actions.current.get(_LOCAL_PORTS) == "elsewhere":
        return False
    if _has_login(context) or context.secrets_like(may_deploy_with):  # the migration can run on another machine
        return False
    names = (name for name in (*command.variables, *command.prefix) if _SETTING.search(name) and _ADDRESS.search(name))
    addresses = [*map(command.variable, names), *_URL.findall(text)]
    if not addresses and command.name == "alembic" and not _may_have_access(context):
        with suppress(Unreadable):
            addresses = _ALEMBIC_URL.findall(context.read_text("alembic.ini", command.files) or "")
    may_reach_database = context.has_database_login(text) or context.environment
    return bool(addresses) and all(map(_FILE.match, addresses)) and not may_reach_database


def is_temporary(command: Command, text: str, context: JobContext) -> bool:
    """Return whether a migration connects to a service of the job, or to a local database whose settings contain no
    secret, if the job has started it or runs in test mode. Without any address or credential, the database is local."""
    actions = context.actions
    if _is_file(command, text, context):
        return True
    if command.name == "sqlite3" and _SQLITE in actions.current and actions.has_temporary_machine:
        is_in_workspace = not any(word.startswith(("/", "~", "$")) for word in command.words[1:])
        if is_in_workspace and actions.current.get(_LOCAL_PORTS) != "elsewhere":
            return True
    has_service = actions.has_services and not actions.has_tunnel
    usual = map(command.variable, ("PGHOST", "MYSQL_HOST", "DB_HOST", "DATABASE_URL"))
    if has_service and any(map(_LOCAL_HOST.search, [text, *usual])):
        return True
    if "RAILS_ENV=test" in command.words and not command.variable("DATABASE_URL"):  # the database for tests
        return True
    is_test = "test" in map(command.variable, _MODES) and not actions.has_tunnel
    if not (has_service or actions.current.get(_LOCAL_PORTS, "database" if is_test else "") == "database"):
        return False
    names = [name for name in (*command.variables, *command.prefix) if _SETTING.search(name)]
    addresses = [command.variable(name) for name in names if _ADDRESS.search(name)]
    is_local = bool(_LOCAL_HOST.search(text) or (addresses and all(map(_LOCAL_HOST.search, addresses))))
    settings = [text, *map(command.variable, _MODES), command.files.get(".env", "")]
    may_select_host = any(_MAY_SELECT_HOST.search(each) or mentions_production(each) for each in settings)
    is_local = is_local or not (addresses or may_select_host or _may_have_access(context))
    if not is_local or "production" in stages_of_arguments(command.words):
        return False
    values = [value for name, each in context.variables.items() if _SETTING.search(name) for value in each]
    return not context.secrets_in(" ".join([text, *values, *map(command.variable, names)]))
