"""Collector `gocdnext`: read pipeline files as the configured version of gocdnext reads them.

Parsing, pure functions of bytes: `pipeline_files` selects the files that gocdnext loads. `decode` parses one file into
a `Pipeline` and lists what gocdnext rejects or ignores. `project` adds the checks that need all files. `graph`,
`expressions` and `plugins` resolve the order of jobs, references and plugin references.

Analysis: `jobs` determines the effects of each job, in the order in which jobs pass data. `plugin_steps` covers
plugins, `auditor/analysis/steps` scripts, and `markers` the keys `deploy`, `environment` and `cluster`.

`version` selects the behavior: `0.93` is what gocdnext 0.93 does, `documented` is what its documentation describes.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Literal

from auditor.discovery.base import Discovery, Tree
from auditor.evidence.context import CollectContext
from auditor.model.gap import Gap
from auditor.model.record import Fact, Record

FILE_KINDS = ("pipeline_file", "pipeline", "job", "gate", "quorum_override")
SERVER_KINDS = ("ci_server", "server_project", "server_secret", "server_pipeline", "server_gate", "deployment")
KINDS = (*FILE_KINDS, *SERVER_KINDS)
DIVISIBLE = True
PIPELINES = ".gocdnext"
ELSEWHERE = {
    "implementation": "data from the gocdnext server, which is not supported",
    "operation": "data from the gocdnext server, which is not supported",
}
UNANSWERED = {
    "duties.author_excluded": """\
In gocdnext 0.93, pipeline files cannot prevent the author of a change from approving it. Only the approver groups
on the server can show this, and they are not read yet. The result is therefore unknown, and `allow_unknown` accepts
it."""
}

Version = Literal["0.93", "documented"]


class Config(Record, frozen=True, kw_only=True):
    """Options under `sources.gocdnext`."""

    path: str = PIPELINES
    """The pipeline folder, a single file, or a glob of them, relative to the folder of the configuration."""
    version: Version = "0.93"
    """The version of gocdnext whose behavior applies."""


def repositories(config: Config, root: Path) -> list[tuple[Path, bool]]:
    """Return the repository of each configured path, and whether the path is written without a glob."""
    from auditor.collectors.gocdnext import files
    from auditor.readers.text import globs

    is_named = not globs.has_pattern(config.path, root)
    return [(files.repository_folder(path), is_named) for path in globs.expand_path(config.path, root)]


def paths(config: Config) -> list[str]:
    """Return the configured path."""
    return [config.path]


def discover(tree: Tree) -> Discovery:
    """Return the discovery of pipeline folders for a folder without auditor.yaml."""
    from auditor.collectors.gocdnext.discovery import Pipelines

    return Pipelines(tree)


def collect(config: Config, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the facts of pipelines, jobs, approval gates and label overrides."""
    from auditor.collectors.gocdnext import collecting

    return collecting.collect(config, context)


def excluded_kinds(config: Config) -> tuple[str, ...]:
    """Return the fact types that these options do not read."""
    return SERVER_KINDS
