"""The responses of gocdnext's REST API, with the fields that are used. Other fields are ignored."""
# upstream: klinux/gocdnext server/internal/api, up to 0.93

from datetime import datetime
from typing import Annotated, Any

from msgspec import Meta, Struct, field

from auditor.model.place import At

Time = Annotated[datetime, Meta(tz=True)]


class Entry(Struct, kw_only=True):
    """An entry of a list."""

    location: At = At(source="")
    """Where the response contains it."""


class LatestRun(Struct):
    revision: str = ""


class Project(Entry, kw_only=True):
    id: str
    slug: str
    config_path: str = ""
    latest_run_at: Time | None = None
    latest_run_meta: LatestRun | None = None


class ProjectPipeline(Entry, kw_only=True):
    id: str
    name: str


class ScmSource(Struct):
    url: str = ""
    default_branch: str = ""


class ProjectDetail(Struct):
    project: Project
    scm_source: ScmSource | None = None


class Setting(Struct):
    enabled: bool


class PipelineText(Struct):
    yaml: str


class Secret(Entry, kw_only=True):
    name: str
    source: str = "db"
    """`db`, or the secret store that contains the value."""
    updated_at: Time


class Schedule(Entry, kw_only=True):
    name: str
    expression: str
    enabled: bool
    pipeline_ids: list[str] | None = None
    """Empty for all pipelines of the project."""


class DeployTarget(Entry, kw_only=True):
    environment: str
    governing_gate: dict[str, Any] | None = None


class Environment(Entry, kw_only=True):
    name: str
    id: str = ""
    """Empty if the name was only frozen."""
    total_deploys: int = 0
    frozen: bool = False
    frozen_at: Time | None = None


class Attempt(Entry, kw_only=True):
    """An entry of the deployment list: one attempt of one job."""

    id: str
    run_id: str | None = None
    attempt: int
    version: str = ""
    status: str
    is_rollback: bool
    created_at: Time
    finished_at: Time | None = None


class RunSummary(Entry, kw_only=True):
    id: str
    pipeline_name: str
    counter: int
    cause: str
    created_at: Time


class JobRun(Entry, kw_only=True):
    """A job in a run. Its times are those of its last attempt."""

    id: str
    name: str
    status: str
    attempt: int = 0
    started_at: Time | None = None
    finished_at: Time | None = None
    approval_gate: bool = False
    approvers: list[str] | None = None
    approval_required: int = 1
    approval_quorum_label: str = ""
    awaiting_since: Time | None = None
    decided_at: Time | None = None
    decision: str = ""
    stage: int = 0
    """Position of its stage, which the response contains one level higher."""


class StageRun(Struct):
    ordinal: int
    jobs: list[JobRun] | None = None


class Revision(Struct):
    revision: str = ""
    branch: str = ""


class Run(RunSummary, kw_only=True):
    stages: list[StageRun] | None
    revisions: dict[str, Revision] | None = None
    cause_detail: dict[str, Any] | None = None

    @property
    def jobs(self) -> list[JobRun]:
        return [job for stage in self.stages or () for job in stage.jobs or ()]


class User(Entry, kw_only=True):
    id: str
    email: str
    name: str = ""
    provider: str = ""
    external_id: str = ""
    role: str
    disabled_at: Time | None = None


class Identity(Struct):
    user: User


class Group(Entry, kw_only=True):
    id: str
    name: str
    member_count: int = 0


class Member(Entry, kw_only=True):
    user_id: str
    added_at: Time


class ServiceAccount(Entry, kw_only=True):
    name: str
    role: str
    disabled_at: Time | None = None


class Policy(Struct, kw_only=True):
    """A compliance policy. In the list of policies, `config_yaml` is empty."""

    id: str
    name: str
    enabled: bool
    mode: str
    position_before: str
    position_after: str
    applies_to_all: bool = True
    config_yaml: str = ""


class Event(Entry, kw_only=True):
    """An entry of the audit log."""

    id: str
    action: str
    when: Time = field(name="at")
    actor_id: str = ""
    actor_email: str = ""
    target_id: str = ""
    metadata: dict[str, Any] | None = None

    def detail(self, key: str) -> str:
        """Return a text of the metadata, or ""."""
        value = (self.metadata or {}).get(key)
        return value if isinstance(value, str) else ""
