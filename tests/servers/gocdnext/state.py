"""The records that the fake server stores."""

from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, Literal

Role = Literal["viewer", "maintainer", "admin"]
Json = dict[str, Any]

ROLES: tuple[Role, ...] = ("viewer", "maintainer", "admin")
ACTIVE = ("queued", "running", "awaiting_approval")
NOTIFICATIONS = "_notifications"


class Refused(Exception):
    """The real server rejects the request with this HTTP status."""

    def __init__(self, status: int, message: str) -> None:
        super().__init__(message)
        self.status = status


@dataclass(eq=False)
class User:
    """An account. One person can have several, with different providers."""

    id: str
    email: str
    name: str
    role: Role
    provider: str
    external_id: str
    created_at: datetime
    updated_at: datetime
    disabled_at: datetime | None = None

    def has_role(self, role: Role) -> bool:
        return ROLES.index(self.role) >= ROLES.index(role)


@dataclass(eq=False)
class Group:
    id: str
    name: str
    created_by: User
    created_at: datetime
    members: dict[User, datetime] = field(default_factory=dict)
    """Each member, with the time when they were added."""


@dataclass(eq=False)
class Event:
    """An entry of the audit log."""

    id: str
    at: datetime
    actor: User | None
    action: str
    target_type: str
    target_id: str
    metadata: Json


@dataclass(eq=False)
class Secret:
    name: str
    created_at: datetime
    updated_at: datetime


@dataclass(eq=False)
class Pipeline:
    id: str
    name: str
    project: Project = field(repr=False)
    material_id: str
    definition: Json = field(repr=False)
    updated_at: datetime
    version: int = 1
    counter: int = 0


@dataclass(eq=False)
class Cron:
    id: str
    name: str
    expression: str
    pipelines: list[Pipeline]
    """If it is empty, the schedule starts all pipelines of the project."""
    enabled: bool
    created_by: User
    created_at: datetime
    updated_at: datetime
    last_fired_at: datetime | None = None


@dataclass(eq=False)
class Job:
    id: str
    name: str
    definition: Json = field(repr=False)
    run: Run = field(repr=False)
    stage: Stage = field(repr=False)
    status: str = "queued"
    attempt: int = 0
    started_at: datetime | None = None
    finished_at: datetime | None = None
    exit_code: int | None = None
    error: str = ""
    is_rollback: bool = False
    required: int = 1
    quorum_label: str = ""
    awaiting_since: datetime | None = None
    votes: set[User] = field(default_factory=set)
    decision: str = ""
    decided_by: str = ""
    decided_at: datetime | None = None

    @property
    def is_gate(self) -> bool:
        return "approval" in self.definition

    @property
    def environment(self) -> str:
        """The environment whose freeze holds this job, or an empty string."""
        return str(self.definition.get("deploy", self.definition).get("environment", ""))


@dataclass(eq=False)
class Stage:
    id: str
    name: str
    ordinal: int
    jobs: list[Job] = field(default_factory=list)
    status: str = "queued"
    started_at: datetime | None = None
    finished_at: datetime | None = None


@dataclass(eq=False)
class Run:
    id: str
    pipeline: Pipeline
    counter: int
    cause: str
    cause_detail: Json
    triggered_by: str
    revision: str
    branch: str
    created_at: datetime
    status: str = "queued"
    queue_reason: str = ""
    started_at: datetime | None = None
    finished_at: datetime | None = None
    stages: list[Stage] = field(default_factory=list, repr=False)
    outputs: dict[str, str] = field(default_factory=dict)
    """The outputs of its jobs by alias, for `deploy.version`."""

    @property
    def jobs(self) -> list[Job]:
        return [job for stage in self.stages for job in stage.jobs]

    @property
    def gate(self) -> Job:
        """The first gate that waits for votes, or else the first gate."""
        gates = [job for job in self.jobs if job.is_gate]
        return next((gate for gate in gates if gate.status == "awaiting_approval"), gates[0])

    def job(self, name: str) -> Job:
        return {job.name: job for job in self.jobs}[name]


@dataclass(eq=False)
class Deployment:
    """One attempt of a job with `deploy:`."""

    id: str
    environment: Environment = field(repr=False)
    job: Job | None
    """None after the run was deleted."""
    attempt: int
    version: str
    is_rollback: bool
    created_at: datetime
    status: str = "in_progress"
    finished_at: datetime | None = None


@dataclass(eq=False)
class Environment:
    id: str
    name: str
    project: Project = field(repr=False)
    created_at: datetime
    deployments: list[Deployment] = field(default_factory=list)
    """Oldest first."""

    @property
    def current(self) -> Deployment | None:
        """The successful deployment that finished last."""
        successful = [deployment for deployment in self.deployments if deployment.status == "success"]
        return max(successful, key=lambda deployment: deployment.finished_at or deployment.created_at, default=None)


@dataclass(eq=False)
class Freeze:
    at: datetime
    by: User
    reason: str


@dataclass(eq=False)
class Project:
    id: str
    slug: str
    name: str
    url: str
    source_id: str
    created_at: datetime
    updated_at: datetime
    default_branch: str = "main"
    config_path: str = ".gocdnext"
    head: str = "1" * 40
    """The newest commit of the default branch."""
    pr_head_config: bool = False
    applied: bool = False
    pipelines: dict[str, Pipeline] = field(default_factory=dict)
    secrets: dict[str, Secret] = field(default_factory=dict)
    crons: dict[str, Cron] = field(default_factory=dict)
    environments: dict[str, Environment] = field(default_factory=dict)
    freezes: dict[str, Freeze] = field(default_factory=dict)
    deploy_targets: dict[str, Json] = field(default_factory=dict)
