"""Database migrations, their changes and the releases that contain them."""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.place import At
from auditor.model.record import Fact, Record, Remark


class MigrationFolder(Fact, frozen=True, kw_only=True):
    """A folder or root changelog with migrations.

    ID: `REPOSITORY/PATH/`.
    """

    tool: Literal["goose", "flyway", "liquibase", "sql", "code"]
    """Migration tool. `sql`: SQL files in the order of their numbers; `code`: migrations in a programming language."""


class Migration(Fact, frozen=True, kw_only=True):
    """A migration.

    ID: `REPOSITORY/PATH`, or `REPOSITORY/PATH#CHANGESET` in a changelog.
    """

    folder: str
    """ID of the `migration_folder`."""
    version: str
    """Version as the tool reads it, such as `005`."""
    order: int | None
    """Position in the folder, counted from 0. `null` if the migration has no number, or the same number as another
    one."""
    disabled_timeouts: list[Remark] | None = []
    """Statements that disable a lock or statement timeout."""


Change = Literal[
    "drop table", "drop column", "drop", "rename", "type", "not null", "truncate", "delete", "update", "lock"
]
"""Changes that can break running code, or block its queries (`lock`). For a statement whose effect is unknown, such as
dynamic SQL, there is a gap instead."""


class SchemaChange(Fact, frozen=True, kw_only=True):
    """A statement that can break the previous release, or block its queries.

    ID: `MIGRATION#CHANGE`, such as `my-org/my-app/migrations/005_x.sql#drop users.email`.
    """

    migration: str
    """ID of the `migration`."""
    change: Change
    """Type of change. `type`: a different or narrower data type; `not null`: a value becomes mandatory; `delete`: all
    rows are deleted; `update`: all values are overwritten; `lock`: queries must wait."""
    object: str
    """Table, column or other object that is affected, such as `users.email`."""
    former_object: str = ""
    """Another name of the object, which `auditor upgrade` replaces in waivers and baselines. Empty if
    it is the same."""
    released: bool | None
    """Whether a release contains `object`, but not this change, so that running code may use the object. Always `false`
    for `lock`. `null` if the Git history or the order of migrations does not show it."""
    expand: str = ""
    """ID of the migration in `declared`. Empty if it does not exist."""
    declared: str = ""
    """Migration that adds the replacement, as named in a `contract-of:` comment. Empty if there is none, or if `unused`
    is `true`."""
    doubts: list[Remark] | None = []
    """Reasons why this migration does not add a replacement: it does not exist, is not earlier, or adds nothing
    suitable. `null` if the order of migrations does not show it."""
    releases_apart: int | None = 0
    """Number of releases that contain the migration in `expand`, but not this change. 0 if both were released together,
    or if that migration is not suitable."""
    release: str = ""
    """First release that contains the change. Empty if it is not released yet."""
    before: str = ""
    """Last release that contains the object. Empty if unknown."""
    recent: bool = True
    """Whether the change is not released yet, or was released in the audit period."""
    unused: bool = False
    """Whether the complete code of the previous release was searched and does not use the object."""
    used_by: str = ""
    """File in the previous release that uses the object. Empty if none was found."""
    unsure: str = ""
    """Reason why the object may be used although the search did not find it. Empty if there is none, or if there was no
    search."""
    holds: str | None = ""
    """For `lock`: how the statement blocks the table, for example by creating an index without `CONCURRENTLY`. Empty if
    it does not block queries."""


class MigrationContract(Fact, frozen=True, kw_only=True):
    """A document that describes the migration policy of a repository.

    ID: `REPOSITORY/PATH`.
    """

    says: list[str]
    """Topics that the document covers: `forward-only`, `expand/contract`, `compatible`, `destructive gate`."""


SyncTool = Literal["Argo CD", "Flux", "Helm"]
"""What applies an object. `Flux` is a Kustomization of Flux; `Helm` includes a HelmRelease."""
MigrationOrder = Literal["before", "together", "after", "never", "once", "skipped", "unknown"]


class MigrationCommand(Record, frozen=True, kw_only=True):
    """A command in a container that changes the schema of a database."""

    container: str
    """Name of the container."""
    tool: str
    """Program, such as `goose`. Empty if only the name of the container or Job shows a migration."""
    command: str = ""
    """Subcommands, such as `up` or `down`."""
    unread: bool = False
    """Whether the subcommands are unknown, as for a script in the image."""
    wipe: str = ""
    """Subcommand and options that can delete data without a forward migration. Empty for other commands."""
    on_failure: Literal["fails", "succeeds", "unknown"] = "fails"
    """What the container does if the migration fails."""
    why: str = ""
    """Reason why the container does not fail. Empty if it fails."""
    at: At
    """Location of `args` or `command`."""


class MigrationTiming(Record, frozen=True, kw_only=True):
    """When a migration runs during an update."""

    tool: SyncTool | Literal[""] = ""
    """Tool that applies the Job. `Flux` is a Kustomization; `Helm` includes a HelmRelease. Empty for other workloads."""
    order: MigrationOrder
    """When it runs, compared with the start of the new Pods. `never`: an update does not start it;
    `once`: it runs only at the installation, and updates do not need it;
    `skipped`: the tool does not apply it at all."""
    workload: str = ""
    """`KIND/NAME` of the workload that it is compared with. Empty if there is none."""
    annotation: str = ""
    """Annotation that determines the order, such as `helm.sh/hook`. Empty if the tool uses none."""
    value: str = ""
    """Value of this annotation."""
    is_kept: bool | UnsetType = UNSET
    """Present if the order would be `before`, but the tool keeps the finished Job, which cannot be changed. The order
    is then `never`, or `unknown` if each release may give the Job another name."""
    at: At
    """Location of this annotation, or else of the object or its command."""


class WorkloadMigration(Fact, frozen=True, kw_only=True):
    """A production workload in a manifest or chart that migrates a database, such as a hook or a Deployment with an
    init container.

    ID: `CLUSTER/NAMESPACE/KIND/NAME`, or `CHART#KIND/NAME`.
    """

    kind: str
    """Kind of the object, such as `Job`."""
    name: str
    """Name of the object."""
    namespace: str
    """Namespace of the object. Empty if that of a chart is unknown."""
    chart: str = ""
    """ID of the chart that renders it. Empty for a manifest."""
    commands: list[MigrationCommand]
    """Migrations in its containers."""
    workloads: list[str] = []
    """For a Job, IDs of the workloads that use its database: those with its image, or else the first-party workloads
    beside it."""
    timings: list[MigrationTiming] = []
    """When it runs, for each tool that may apply it. Empty if no tool is known, and for third-party software."""
