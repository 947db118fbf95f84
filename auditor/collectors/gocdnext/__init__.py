"""Collector `gocdnext`: read pipeline files as the configured version of gocdnext reads them, and with `url`, its server
(the package `server`).

Parsing, pure functions of bytes: `pipeline_files` selects the files that gocdnext loads. `decode` parses one file into
a `Pipeline` and lists what gocdnext rejects or ignores. `project` adds the checks that need all files. `graph`,
`expressions` and `plugins` resolve the order of jobs, references and plugin references.

Analysis: `jobs` determines the effects of each job, in the order in which jobs pass data. `plugin_steps` covers
plugins, and `auditor/analysis/steps` scripts.

`version` selects the behavior: `0.93` is what gocdnext 0.93 does, and `documented` is what its documentation
describes. `0.131` is `0.93` with the changes in the changelog. It also stands for later versions, so syntax that is
merely unknown is no finding.
"""

import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Literal

from msgspec.structs import replace

from auditor.collectors import CredentialUse, Notice
from auditor.discovery.base import Discovery, Tree
from auditor.evidence.context import CollectContext
from auditor.model.control import Aspect
from auditor.model.evidence import Assumed, Period
from auditor.model.gap import Gap
from auditor.model.record import Fact, Record
from auditor.readers.http import address, authentication
from auditor.readers.text.decode import Mismatch
from auditor.readers.text.times import days_before
from auditor.readers.text.times import format_time as format_time
from auditor.readers.text.times import parse_time as parse_time
from auditor.readers.text.yaml import Node

if TYPE_CHECKING:
    from auditor.model.readings import Interruption, Reading, Wanted

FILE_KINDS = ("pipeline_file", "pipeline", "job", "gate", "quorum_override")
SERVER_KINDS = (
    "ci_server", "server_group", "server_project", "server_secret", "server_pipeline", "server_gate", "deployment",
)  # fmt: skip
KINDS = (*FILE_KINDS, *SERVER_KINDS)
PIPELINES = ".gocdnext"
USES_CHANGES = True
ELSEWHERE = dict.fromkeys(("implementation", "operation", *SERVER_KINDS), "sources.gocdnext.url")
UNANSWERED = {
    "duties.author_excluded": """\
In gocdnext, pipeline files cannot prevent the author of a change from approving it. To check whether authors
can approve, auditor must read the approver groups from the server. Until you set `sources.gocdnext.url`, the result
is unknown. The next line keeps this unknown result from failing the audit."""
}

TOKEN, ADMIN_TOKEN = "GOCDNEXT_TOKEN", "GOCDNEXT_ADMIN_TOKEN"
SERVER_VARIABLES = {TOKEN: "GOCDNEXT_SERVER_URL", ADMIN_TOKEN: "GOCDNEXT_ADMIN_URL"}
"""Variable with a token -> variable with the server that may receive it."""
TOKEN_VARIABLES = {"url": TOKEN, "admin_url": ADMIN_TOKEN}
"""Option with a server -> variable with its token."""

Version = Literal["0.131", "0.93", "documented"]
NEWEST: Version = "0.131"


class Config(Record, frozen=True, kw_only=True):
    """Pipeline files of gocdnext. If you set `url`, the approvers and past deployments on the server are read too."""

    path: str = PIPELINES
    """The pipeline folder, a single file, or a glob of them, relative to the folder of the configuration."""
    version: Version = NEWEST
    """Which behavior of gocdnext to assume: `0.131` for this or a later version, `0.93`, or `documented` for the
    behavior that the documentation of 0.93 describes."""
    url: str = ""
    """The URL of the gocdnext server. Without it, only the files are read. The server gets `GOCDNEXT_TOKEN` only if
    `GOCDNEXT_SERVER_URL` also names it."""
    project: str = ""
    """The slug of the project on the server. By default, the project that is bound to the repository. Required if
    several projects read the same files."""
    since: str = "30d"
    """How many days of runs and deployments are read. For the audit log, `auditor` reads another 30 days. Approvals
    that are even older have unknown results."""
    admin_file: str = ""
    """The file with the users, the groups and the audit log, from `auditor collect --source gocdnext --admin-only`.
    Create it with the same `url` and `since` as the audit. `--replay` needs this file and the clone."""
    admin_url: str = ""
    """The URL of a proxy that provides the users, the groups and the audit log. It gets `GOCDNEXT_ADMIN_TOKEN` only
    if `GOCDNEXT_ADMIN_URL` also names it. It never gets `GOCDNEXT_TOKEN`."""
    insecure: bool = False
    """Whether to allow plain HTTP to another machine. The server gets a token only if `GOCDNEXT_SERVER_URL` also
    begins with `http://`."""

    def period(self, as_of: str) -> Period:
        """Return the audit period that ends at `as_of`."""
        return Period(start=days_before(as_of, int(self.since.removesuffix("d"))), end=as_of)


def repositories(config: Config, root: Path) -> list[tuple[Path, bool]]:
    """Return the repository of each configured path, and whether the path is written without a glob."""
    from auditor.collectors.gocdnext import files
    from auditor.readers.text import globs

    is_named = not globs.has_pattern(config.path, root)
    return [(files.repository_folder(path), is_named) for path in globs.expand_path(config.path, root)]


def divide(config: Config, context: CollectContext) -> list[Config]:
    """Return the options for each folder that the path matches."""
    from auditor.readers.text import globs

    matches = globs.literal_paths(config.path, context.root)
    return [replace(config, path=path) for _, path in matches] or [config]


def paths(config: Config) -> list[str]:
    """Return the configured path."""
    return [config.path]


def discover(tree: Tree) -> Discovery:
    """Return the discovery of pipeline folders for a folder without auditor.yaml."""
    from auditor.collectors.gocdnext.discovery import Pipelines

    return Pipelines(tree)


def check(config: Config, node: Node) -> None:
    """Raise Mismatch for options that cannot be used for requests."""
    for key in ("url", "admin_url"):
        url = getattr(config, key)
        if url and (problem := address.find_url_problem(url, insecure=config.insecure)):
            raise Mismatch(f"sources.gocdnext.{key}: {problem}", node.get(key) or node, "Use https://HOST.")
    for key in ("project", "admin_file", "admin_url"):
        if getattr(config, key) and not config.url:
            hint = "Set `url` to the URL of the gocdnext server."
            raise Mismatch(f"sources.gocdnext.{key} requires `url`", node.get(key) or node, hint)
    if config.admin_file and config.admin_url:
        message = "sources.gocdnext contains both `admin_file` and `admin_url`"
        raise Mismatch(message, node.get("admin_url") or node, "Remove one of them.")
    if not re.fullmatch(r"[1-9]\d{0,3}d", config.since):
        message = f"sources.gocdnext.since: `{config.since}` must be a number of days, such as 90d"
        raise Mismatch(message, node.get("since") or node)


def merge(several: list[Config]) -> list[Config]:
    """Return the options for the files of each entry, then those for its server. With `url`, `collect` reads only the
    server."""
    of_files = [Config(path=config.path, version=config.version) for config in several]
    return [*of_files, *(config for config in several if config.url)]


def aspects(config: Config) -> tuple[Aspect, ...]:
    """Return the aspects that the files or the server cover."""
    return ("implementation", "operation") if config.url else ("design",)


def excluded_kinds(config: Config) -> tuple[str, ...]:
    """Return the fact types that these options do not read."""
    return FILE_KINDS if config.url else SERVER_KINDS


def collect(config: Config, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap | Assumed]:
    """Yield the facts of pipeline files, or with `url`, those of the server."""
    if config.url:
        from auditor.collectors.gocdnext.server import collecting as server

        return server.collect(config, context)
    from auditor.collectors.gocdnext import collecting

    return collecting.collect(config, context)


def collect_without_git(config: Config, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield whether the server requires authentication. All other facts of the server depend on a clone."""
    from auditor.collectors.gocdnext.server import projects, settings

    return settings.server_facts(projects.Server(config, context))


def read_changes(config: Config, context: CollectContext, wanted: Wanted) -> Iterator[Reading | Interruption]:
    """Yield the deployments for the register of changes. Without `url`, there are none."""
    if config.url:
        from auditor.collectors.gocdnext.server import register

        yield from register.read_changes(config, context, wanted)


def access(config: Config, context: CollectContext) -> Iterator[Notice]:
    """Yield what the token can read on the server. Raises UsageError if the server rejects it."""
    from auditor.collectors.gocdnext.server.access import check as check_access

    return check_access(config, context)


def list_credentials(config: Config) -> Iterator[CredentialUse]:
    """Yield the token of each configured server. Raises UsageError if a token is invalid."""
    for key, variable in TOKEN_VARIABLES.items():
        if url := getattr(config, key):
            yield CredentialUse(key, url, authentication.read_token(variable, SERVER_VARIABLES[variable]))


def without_credentials() -> str:
    """Return a note if no token for the server is set, else ""."""
    from auditor.collectors.gocdnext.server.api import SET_TOKEN

    return "" if os.environ.get(TOKEN, "").strip() else f"gocdnext: no token is set. {SET_TOKEN}"


def collect_admin_file(config: Config, context: CollectContext) -> bytes:
    """Return the file with the users, the groups and the audit log of the server. Raises UsageError."""
    from auditor.collectors.gocdnext.server import collecting

    return collecting.collect_admin_file(config, context)
