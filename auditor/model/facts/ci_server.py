"""The state of a gocdnext server: its settings, the pipelines that it runs, and the people who can approve."""

from msgspec import UNSET, UnsetType

from auditor.model.facts.pipelines import Start
from auditor.model.record import Fact, Remark


class CiServer(Fact, frozen=True, kw_only=True):
    """A gocdnext server.

    ID: `organization/gocdnext/HOST`.
    """

    url: str
    """URL of the server."""
    anonymous: bool | None
    """Whether the server accepts requests without credentials."""


class ServerGroup(Fact, frozen=True, kw_only=True):
    """A group of users on a gocdnext server, or the users with a role.

    ID: `organization/gocdnext/HOST/groups/NAME`, or `organization/gocdnext/HOST/roles/ROLE` for `maintainer` and `admin`.
    The role `maintainer` includes administrators.
    """

    name: str
    """Name of the group or role."""
    members: list[str]
    """E-mail addresses of the members whose account is enabled and has the role `maintainer` or `admin`, in lower case.
    A role also contains the service accounts that `scope.people` lists, as `NAME@service-account`. They can apply
    definitions and start runs, but cannot approve."""
    complete: bool | None = True
    """`true` if there are no other such members, `null` if this is unknown."""


class ServerProject(Fact, frozen=True, kw_only=True):
    """The project of a repository on a gocdnext server.

    ID: `REPOSITORY#projects/SLUG`.
    """

    name: str
    """Slug of the project."""
    pull_request_definitions: bool | None
    """Whether a pull request runs the pipeline files of its own branch, before any review."""
    earlier_uses: list[Remark] = []
    """Times in the audit period when this was on, each as "from 2026-12-08 15:00 to 2026-12-10 09:00 UTC". Listed only
    if it is off today, and if the audit log could be read."""


class ServerSecret(Fact, frozen=True, kw_only=True):
    """A secret of a project on a gocdnext server, or a global secret that a job of the project receives. Values are not
    read.

    ID: `REPOSITORY#secrets/NAME`.
    """

    name: str
    """Name of the secret."""
    inherited: bool = False
    """Whether it is a global secret of the server."""
    deploys: bool = False
    """Whether a job uses it as the credential to change production."""
    written: str | None
    """Time when the value was last written (RFC 3339). `null` if another secret store contains the value."""


class ServerPipeline(Fact, frozen=True, kw_only=True):
    """A pipeline that exists on a gocdnext server, on the default branch, or on both.

    ID: `REPOSITORY#PIPELINE`.
    """

    name: str
    """Name of the pipeline."""
    production: bool | None
    """Whether the definition on the server changes production, or a run in the audit period deployed to it."""
    differences: list[Remark] | None
    """Approval gates, triggers and deployments that differ between the server and the default branch, each as a
    sentence."""
    starts: list[Start] | None = []
    """Triggers in the definition on the server."""
    schedules: list[Remark] | None = []
    """Enabled schedules of the project that start the pipeline, each with its name and expression, such as
    "`nightly` (0 2 * * *)". Read only for pipelines that change production."""
    automatic_runs: list[Remark] | None = []
    """Runs in the audit period that no person started, each as a sentence. Read only for pipelines that change
    production."""


class ServerGate(Fact, frozen=True, kw_only=True):
    """An approval gate before a production job, as a gocdnext server applies it today. If the server lacks a gate of
    the default branch, the groups in Git count.

    ID: `REPOSITORY#PIPELINE/JOB`.
    """

    name: str
    """Name of the job."""
    required: int
    """Number of required approvals: on the server or in Git, whichever is higher."""
    groups: list[str]
    """Groups that can approve."""
    enforced: bool | None = False
    """Whether a compliance policy of the server adds the gate before all stages of every pipeline of the project, so
    that no pipeline file can remove it or add an earlier job."""
    only_frameworks: bool | UnsetType = UNSET
    """`true` if the gate is enforced, but its policy applies only to the projects of some compliance frameworks. Missing
    otherwise."""
    approvers: list[str] = []
    """Users who can approve without a group."""
    people: list[str] | None
    """People who can approve: they have an enabled account with the role `maintainer` or `admin`. A person with several
    accounts is listed once."""
    not_counted: list[Remark] = []
    """Groups, members and accounts that add no person, each as a sentence with the reason."""
    authors: list[Remark] | None
    """People in `people` who wrote a commit in the audit period. The message is the name of the person, and the location
    is their membership."""
    groups_with_authors: list[str] = []
    """Groups in `groups` through which one of `authors` can approve."""
