"""Collector `repository`: read what a checkout shows without its pipelines: remote, default branch, CODEOWNERS, risk
paths, migrations, and the configuration files of the audit."""

import os
from collections.abc import Iterator
from pathlib import Path

from auditor.analysis import migrations
from auditor.analysis.migrations import Declaration
from auditor.discovery.base import Discovery, Tree
from auditor.evidence.collected import Search
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.evidence import Assumed
from auditor.model.gap import Gap
from auditor.model.record import Fact, Record
from auditor.readers.text import globs
from auditor.readers.text.decode import Mismatch
from auditor.readers.text.yaml import Node

KINDS = ("repository", "code_owners", "risk_path", "rule_file", *migrations.KINDS)
ELSEWHERE = {"implementation": "", "operation": ""}
USES_MERGES = True  # they are the releases of migrations


class Config(Record, frozen=True, kw_only=True):
    """CODEOWNERS, database migrations and releases in Git checkouts."""

    path: str | list[str] = "."
    """A folder or glob, or a list of them, relative to the folder of the configuration. All repositories below it are
    read."""
    migrations: list[Declaration] = []
    """Migration folders that `auditor` does not detect automatically. The list applies to each repository, in addition
    to the detected folders. If several entries match a folder, the closest one wins. A path without migrations gives
    unknown results."""


class MergedConfig(Config, frozen=True, kw_only=True):
    """Several entries that are read together, so that no repository is read twice."""

    entries: list[Config]


class Part(Config, frozen=True, kw_only=True):
    """The options that read one repository, or that report the folders that do not exist."""

    repository: RepositoryRoot | None = None
    nested: list[Path] = []
    """The roots of the repositories inside of it."""
    entries: dict[str, list[Declaration]] = {}
    """Number of an entry that applies to it -> the migrations that this entry configures."""
    only_rule_files: bool = False
    """Whether to read only the files of the audit itself."""
    absent: list[tuple[str, str]] = []
    """The repository and the configured path of each folder that does not exist."""


def check(config: Config, node: Node) -> None:
    """Raise Mismatch for a path outside of the repository, and for migration options that do not apply to the tool
    `none`."""
    for number, declaration in enumerate(config.migrations):
        position = node.get("migrations", number) or node
        if declaration.path.startswith("/") or ".." in declaration.path.split("/"):
            raise Mismatch(
                f"migrations: `{declaration.path}` is not in the repository",
                position,
                "Use a path from the root of the repository.",
            )
        if declaration.tool == "none" and (declaration.database or declaration.shared):
            raise Mismatch(
                f"migrations: `{declaration.path}` has the tool `none`, so it cannot have `database` or `shared`",
                position,
            )


def repositories(config: Config, root: Path) -> list[tuple[Path, bool]]:
    """Return the folders of the options, and whether each is named without a glob."""
    folders: dict[Path, bool] = {}
    for path in [config.path] if isinstance(config.path, str) else config.path:
        if globs.has_pattern(path, root):
            matches = [match.absolute() for match in globs.find(path, root) if match.is_dir()]
            folders |= {match: folders.get(match, False) for match in matches}
        else:
            folders[Path(os.path.normpath(root / path)).absolute()] = True
    return list(folders.items())


def paths(config: Config) -> Iterator[str]:
    """Yield the repositories, and for an entry with a single folder its migrations."""
    for entry in config.entries if isinstance(config, MergedConfig) else [config]:
        folders = [entry.path] if isinstance(entry.path, str) else entry.path
        yield from folders
        if len(folders) == 1:
            yield from (f"{folders[0]}/{declaration.path}" for declaration in entry.migrations)


def merge(configs: list[Config]) -> list[Config]:
    """Merge several entries, so that no repository is read twice."""
    paths = [path for config in configs for path in ([config.path] if isinstance(config.path, str) else config.path)]
    return [MergedConfig(path=paths, entries=configs)]


def divide(config: Config, context: CollectContext) -> list[Part]:
    """Return the options for each repository."""
    from auditor.collectors.repository import dividing

    return dividing.divide(config, context)


def discover(tree: Tree) -> Discovery:
    """Return the discovery of repositories for a folder without auditor.yaml."""
    from auditor.collectors.repository.discovery import Repositories

    return Repositories(tree)


def collect(config: Config, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap | Assumed | Search]:
    """Yield the facts of all repositories below `config.path`."""
    from auditor.collectors.repository import collecting

    return collecting.collect(config, context)
