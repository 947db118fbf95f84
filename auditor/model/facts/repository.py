"""Repositories, and the owners of their files."""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.place import At
from auditor.model.record import Fact, Record, Remark


class AppFile(Record, frozen=True, kw_only=True):
    """A configuration file of a GitHub App."""

    path: str
    """Path from the root of the Git repository."""
    sha256: str
    """SHA-256 of its content. Empty if it cannot be read."""
    at: At
    """Location of the file."""


class Repository(Fact, frozen=True, kw_only=True):
    """A repository.

    ID: `REPOSITORY`, such as `my-org/my-app`.
    """

    path: str
    """Folder, relative to the folder of `auditor.yaml`."""
    remote: str | None = ""
    """Git remote as `HOST/OWNER/NAME`. Empty if there is none."""
    default_branch: str | None = ""
    """Name of the default branch. Empty without Git."""
    named: bool = True
    """Whether the configuration contains the path of the repository, not only a glob. `false` if its only
    pipelines are the workflows that run `auditor`, or if it contains only actions."""
    has_pipelines: bool = False
    """Whether the repository contains a `.gocdnext` folder or another configured pipeline path. The workflows that
    run `auditor` do not count."""
    other_pipelines: list[str] | None = []
    """Empty if there are no pipelines of other CI systems. `null` if there are, because they are not read."""
    other_pipelines_may_scan: bool | UnsetType = UNSET
    """Whether the text of these pipelines names a security scan or includes other pipelines. Missing if it was not
    searched."""
    deployed_by: str | UnsetType = UNSET
    """Other system that deploys the repository, according to `services` in `auditor.yaml`. Missing if there is none."""
    renovate_merges: At | UnsetType | None = UNSET
    """Location at which the configuration of Renovate turns on `automerge`. Missing if it does not."""
    build_tools: dict[str, str] | UnsetType = UNSET
    """The main package manager, such as `pnpm` or `cargo`, and `docker`, each with its folder. Missing if there are none."""
    dockerfiles: list[str] | UnsetType = UNSET
    """Paths of its Dockerfiles. Missing if there are none."""
    borrowed: dict[str, list[str]] | UnsetType = UNSET
    """Each Dockerfile that copies other folders, and each link to a folder -> these folders. Missing if there are none."""
    without_tools: list[str] | UnsetType = UNSET
    """The prerequisites, such as `signatures`, for which no pipeline, script or manifest names a tool. Missing if there
    are none, or if a file could not be searched."""
    deployment_files: list[str] | UnsetType = UNSET
    """Paths of the manifests and templates with a Deployment, if `without_tools` has `rollouts`. Missing otherwise."""
    app_files: list[AppFile] | UnsetType = UNSET
    """Configuration files of Apps that can approve or merge, such as `.mergify.yml`. Missing if there are none."""


class Ownership(Record, frozen=True, kw_only=True):
    """The owners of some of the files in a path, according to the last matching line in CODEOWNERS."""

    owners: list[str]
    """Owners. Empty if the files have none."""
    teams: list[str]
    """Owners that are teams."""
    example: str
    """One of the files. Empty in `code_owners.content`."""
    at: At
    """Location of the line. If no line matches, the location of CODEOWNERS or of the repository."""


class CodeOwners(Fact, frozen=True, kw_only=True):
    """A file that is named CODEOWNERS. GitHub uses the first one in `.github/`, the root folder and `docs/`, if it is
    smaller than 3 MB.

    ID: `REPOSITORY/PATH`.
    """

    standing: Literal["in force", "shadowed", "misplaced"]
    """`in force`: GitHub uses the file; `shadowed`: a file in another folder takes precedence; `misplaced`: GitHub does
    not look in this folder."""
    size: int
    """Size in bytes."""
    loaded: bool
    """Whether the file is small enough for GitHub."""
    garbled: list[Remark] = []
    """Places where the encoding or the line endings prevent GitHub from recognizing the lines."""
    invalid: list[Remark] | None = []
    """Lines that GitHub ignores."""
    unspecified: list[Remark] | None = []
    """Lines whose meaning is not covered by GitHub's documentation."""
    idle: list[Remark] | None = []
    """Lines whose path looks like a mistake and matches no file."""
    foreign_teams: list[Remark] | UnsetType | None = UNSET
    """The first team of each organization that does not own the remote. Missing if there are none, and `null` if
    the checkout can be a fork."""
    content: list[Ownership] | None = []
    """Owners of the files other than documentation and pipelines, one entry for each different set of owners. Empty if
    GitHub does not use this file."""
    pipelines: list[Ownership] | None = []
    """Owners of the existing files and of a new file, for each folder with pipelines. Empty if GitHub does not use this
    file."""
    replaceable: bool | UnsetType = UNSET
    """`true` if this file, or a path that takes precedence over it, has no owner. A pull request can then remove all
    owners without their review. Missing otherwise, and if `content` is `null`."""


class RiskPath(Fact, frozen=True, kw_only=True):
    """An existing file or folder that affects production, or who can change it.

    ID: `REPOSITORY/PATH`. The path of a folder ends in `/`.
    """

    patterns: list[str]
    """Globs that match the path."""
    ownerships: list[Ownership] | None
    """Owners, one entry for each different set of owners in the path. Empty if the path contains no files. For
    CODEOWNERS, this includes the paths at which a new file would replace it."""


class RuleFile(Fact, frozen=True, kw_only=True):
    """A file or folder that determines the results of the audit, such as `auditor.yaml`.

    ID: `REPOSITORY/PATH`.
    """

    role: Literal["configuration", "policies", "waivers", "workflow", "owners"]
    """Purpose of the file."""
    ownerships: list[Ownership] | None
    """Owners, one entry for each different set of owners."""
    judged: list[str] | None
    """All owners of the pipeline files in the repository. They should not be the only owners of this file."""
