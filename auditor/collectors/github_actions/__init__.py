"""Collector `github_actions`: read workflows as GitHub reads them.

`collecting` yields the facts of a folder. It uses these packages, in this order:

1. `parsing` reads the files into the records of `parsing/workflow.py`.
2. `calls` reads the workflows and actions of other repositories, and inserts the jobs of called workflows.
3. `events` lists the kinds of runs, and groups those that run the same steps into pipelines.
4. `steps` determines the effects of steps: `known_actions` covers actions, `auditor/analysis/steps` scripts. It uses:
   - `values` for expressions, and for the variables and outputs that scripts write
   - `credentials` for the secrets and logins that reach each step
   - `inputs` for texts that become commands, for checked-out code, and for the inputs that outsiders choose
5. `jobs` builds the facts of jobs: their variants, targets, outputs and results. `auditor/analysis/production` finds
   the production jobs from the signs that `jobs/job_signs.py` collects.

Approval gates are settings on GitHub, and a deployment can continue in another repository.
`collect/resolve/handovers.py` connects the jobs with their gates, commits and dispatches.
"""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Final

from msgspec.structs import replace

from auditor.discovery.base import Discovery, Tree
from auditor.evidence.context import CollectContext
from auditor.model.evidence import Assumed
from auditor.model.gap import Gap
from auditor.model.record import Fact, Record
from auditor.readers.text.decode import Mismatch
from auditor.readers.text.yaml import Node
from auditor.sources import Unsupported

KINDS = ("pipeline_file", "pipeline", "job", "gate")
USES_FILE_SERVER = True
PIPELINES = ".github/workflows"
SUFFIXES = frozenset({".yml", ".yaml"})
PRODUCT: Final = "GitHub Actions"
ELSEWHERE = dict.fromkeys(
    ("implementation", "operation"), Unsupported("the run history on GitHub, which is not supported")
)
DECLARED_VALUE = re.compile(r"(env|with|inputs)\.([\w-]+)")
"""A variable or input of the step, in the declaration of an action."""


class DeclaredAction(Record, frozen=True, kw_only=True):
    """The effect of an action or called workflow that `auditor` cannot determine from its files."""

    deploys: bool | str
    """The environment or cluster that the action deploys to. If a variable or input contains this name, write
    `env.NAME` or `with.NAME`. Write `true` for the environment of the job, or `false` if the action deploys nothing."""
    image: str = ""
    """The variable (`env.NAME`) or input (`with.NAME`) that contains the deployed image. Without this key, the origin
    of the image is unknown."""


class Config(Record, frozen=True, kw_only=True):
    """Workflows of GitHub Actions. To read the required reviewers of their environments, also add the source
    `github`."""

    path: str = PIPELINES
    """The folder with workflows, or a glob of such folders, relative to the folder of the configuration."""
    actions: dict[str, DeclaredAction] = {}
    """What each action or called workflow does. The key is its name in `uses`, without `@REF`. A name can be a glob. A
    declaration applies only if `auditor` cannot determine the effect itself. You cannot declare the approval gates of a
    called workflow, so they remain unknown. The top-level key `tools` has more fields, and takes precedence."""


def check(config: Config, node: Node) -> None:
    """Raise Mismatch for a declaration that can never apply."""
    for name, declared in config.actions.items():
        entry, where = node.get("actions", name) or node, f"sources.github_actions.actions: `{name[:120]}`"
        if "@" in name or "/" not in name:
            raise Mismatch(f"{where} is not the name of an action", entry, "Write OWNER/NAME[/PATH], without `@REF`.")
        if isinstance(declared.deploys, str) and not re.fullmatch(r"[\w.:/-]+", declared.deploys):
            hint = "Write `env.NAME`, `with.NAME`, the name of an environment or cluster, `true` or `false`."
            raise Mismatch(f"{where} has an invalid value for `deploys`", entry, hint)
        if declared.image and not DECLARED_VALUE.fullmatch(declared.image):
            raise Mismatch(f"{where} has an invalid value for `image`", entry, "Write `env.NAME` or `with.NAME`.")


def merge(entries: list[Config]) -> list[Config]:
    """Apply the declared actions of each entry to all entries."""
    actions = {name: declared for entry in entries for name, declared in entry.actions.items()}
    return [replace(entry, actions=actions) for entry in entries]


def inherit(configured: Config, discovered: Config) -> Config:
    """Apply the declared actions to a repository without a checkout."""
    return replace(discovered, actions=configured.actions)


def repository_folder(path: Path) -> Path:
    """Return the folder of the repository to which a folder with workflows belongs."""
    return path.parent.parent if path.parent.name == ".github" else path.parent


def repositories(config: Config, root: Path) -> list[tuple[Path, bool]]:
    """Return the repository of each configured path, and whether the path is written without a glob."""
    from auditor.readers.text import globs

    is_named = not globs.has_pattern(config.path, root)
    return [(repository_folder(path), is_named) for path in globs.expand_path(config.path, root)]


def divide(config: Config, context: CollectContext) -> list[Config]:
    """Return the options for each folder that the path matches."""
    from auditor.readers.text import globs

    matches = globs.literal_paths(config.path, context.root)
    return [replace(config, path=path) for _, path in matches] or [config]


def paths(config: Config) -> list[str]:
    """Return the configured path."""
    return [config.path]


def discover(tree: Tree) -> Discovery:
    """Return the discovery of workflow folders for a folder without auditor.yaml."""
    from auditor.collectors.github_actions.discovery import Workflows

    return Workflows(tree)


def collect(config: Config, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap | Assumed]:
    """Yield the facts of workflows, their jobs and approval gates."""
    from auditor.collectors.github_actions import collecting

    return collecting.collect(config, context)
