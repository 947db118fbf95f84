"""The content of workflow files and `action.yml` files as records. Each value has its location.

Records contain what the file says. Expressions are not evaluated, and called workflows and actions are not followed.
`Text` has the text that GitHub passes on: `3.1` for the number `3.10`, `true` for `True`, and nothing for null.
"""

import re
from collections.abc import Callable
from functools import cached_property
from typing import Literal

from msgspec import Struct

from auditor.model.place import At
from auditor.readers.text.located import Diagnostic, Text

DEFAULT_REF = "HEAD"
"""The reference to the default branch of a repository."""
REPOSITORY = re.compile(r"[A-Za-z0-9][\w-]*/(?!\.+(?![\w.-]))[\w.-]+", re.ASCII)
"""`OWNER/NAME`."""
REF = re.compile(r"(?!.*\.\.)\w[\w./+@-]{0,254}", re.ASCII)
"""A branch, tag or commit."""


class Revision(Struct, frozen=True):
    """A version of a repository."""

    repository: str
    """`OWNER/NAME`."""
    ref: str
    """A branch, tag or commit, or DEFAULT_REF."""


class Script(Struct, frozen=True):
    """The script of a step. `locate` returns the location of a line, counted from 0."""

    text: str
    at: At
    locate: Callable[[int], At]


class Input(Struct, frozen=True):
    """An input of `workflow_dispatch`, `workflow_call` or an action."""

    name: str
    type: str
    """`string`, `boolean`, `number`, `choice` or `environment`."""
    default: Text | None
    options: tuple[str, ...]
    """The values of a `choice`."""
    required: bool
    at: At


class Trigger(Struct, frozen=True, kw_only=True):
    """An event under `on`."""

    event: str
    """Name of the event, such as `pull_request_target`."""
    at: At
    types: tuple[str, ...] = ()
    branches: tuple[str, ...] = ()
    branches_ignore: tuple[str, ...] = ()
    tags: tuple[str, ...] = ()
    tags_ignore: tuple[str, ...] = ()
    paths: tuple[str, ...] = ()
    paths_ignore: tuple[str, ...] = ()
    crons: tuple[str, ...] = ()
    """For `schedule`: the cron expressions."""
    workflows: tuple[str, ...] = ()
    """For `workflow_run`: patterns for the names of the other workflows."""
    inputs: dict[str, Input] = {}
    outputs: dict[str, Text] = {}
    """For `workflow_call`: the expression of each output."""
    secrets: dict[str, bool] = {}
    """For `workflow_call`: each declared secret, and whether it is required."""


class Environment(Struct, frozen=True):
    """The `environment` of a job."""

    name: Text
    is_deployment: bool = True
    """False for `deployment: false`: the protection rules apply, but GitHub records no deployment."""


class Concurrency(Struct, frozen=True):
    """A `concurrency` block."""

    group: Text
    cancels: Text | None = None
    """`cancel-in-progress`"""


class Permissions(Struct, frozen=True):
    """A `permissions` block."""

    scopes: dict[str, str]
    """Scope -> `read`, `write` or `none`. Scopes that are not listed have no access."""
    everything: Literal["", "read", "write"] = ""
    """For `read-all` and `write-all`."""
    at: At | None = None

    def allows_write(self, scope: str) -> bool:
        """Return whether the token can write to a scope."""
        return self.everything == "write" or self.scopes.get(scope) == "write"


class Step(Struct, frozen=True, kw_only=True):
    """A step of a job or composite action: either `uses` or `run` is set."""

    at: At
    id: str = ""
    name: str = ""
    condition: Text | None = None
    """`if`"""
    uses: Text | None = None
    run: Script | None = None
    inputs: dict[str, Text] = {}
    """`with`"""
    scripts: dict[str, Script] = {}
    """The inputs with several lines."""
    env: dict[str, Text] = {}
    shell: Text | None = None
    folder: Text | None = None
    """`working-directory`"""
    continue_on_error: Text | None = None
    timeout: Text | None = None
    in_background: bool = False
    """Whether the next step does not wait for it (`background: true`, or in a `parallel` group)."""
    awaited_by: int | None = None
    """For a step in the background: index of the first step that runs only after it. It can be the number of steps. None
    if only the end of the job waits for it."""
    is_canceled: bool = False
    """Whether a later `cancel` step stops it before any step waits for it."""

    @property
    def texts(self) -> list[str]:
        """The values of the inputs and variables, and the script."""
        return [part.text for part in (*self.inputs.values(), *self.env.values(), self.run) if part is not None]


class Matrix(Struct, frozen=True):
    """The `strategy.matrix` of a job."""

    legs: tuple[dict[str, Text], ...]
    """The values of each job that GitHub creates, after `include` and `exclude`. Values that are mappings are flattened
    (`target.env`). Empty if they are computed by an expression."""
    at: At
    computed: dict[str, Text] = {}
    """The expressions that compute the values, if `legs` is empty. `KEY:NUMBER` for each expression at any level below
    a key, with an empty KEY for the whole matrix."""
    exclusions: tuple[dict[str, Text], ...] = ()
    """The entries of `exclude`, if they compare expressions. `Lookup.list_legs` applies them to `legs`."""


class Job(Struct, frozen=True, kw_only=True, dict=True):
    """A job. If `uses` is set, it calls a workflow and has no steps."""

    id: str
    at: At
    name: Text | None = None
    needs: tuple[Text, ...] = ()
    condition: Text | None = None
    """`if`"""
    environment: Environment | None = None
    permissions: Permissions | None = None
    concurrency: Concurrency | None = None
    env: dict[str, Text] = {}
    outputs: dict[str, Text] = {}
    steps: tuple[Step, ...] = ()
    matrix: Matrix | None = None
    continue_on_error: Text | None = None
    timeout: Text | None = None
    runs_on: tuple[Text, ...] = ()
    runner_group: Text | None = None
    """The entry of `runs_on` that names a group."""
    cache_mode: Text | None = None
    images: tuple[tuple[Literal["image", "service"], Text], ...] = ()
    """The images of `container` and `services`."""
    container_values: tuple[Text, ...] = ()
    """The registry passwords of `container` and `services`, and the variables of `services`."""
    shell: Text | None = None
    """The default of the job, or else of the workflow."""
    folder: Text | None = None
    """The default working directory of the job, or else of the workflow."""
    uses: Text | None = None
    """The called workflow."""
    inputs: dict[str, Text] = {}
    """`with`, for a called workflow."""
    secrets: dict[str, Text] = {}
    """`secrets`, for a called workflow."""
    inherits_secrets: bool = False
    """`secrets: inherit`"""

    @cached_property
    def step_ids(self) -> frozenset[str]:
        """The IDs of the steps, in lowercase."""
        return frozenset(step.id.lower() for step in self.steps)


class Workflow(Struct, frozen=True, kw_only=True, dict=True):
    """A workflow file."""

    path: str
    """Path in the repository."""
    at: At
    name: str = ""
    """`name`; if it is absent, the path."""
    has_run_name: bool = False
    """Whether `run-name` gives the runs other names."""
    triggers: tuple[Trigger, ...] = ()
    permissions: Permissions | None = None
    concurrency: Concurrency | None = None
    cache_mode: Text | None = None
    env: dict[str, Text] = {}
    jobs: dict[str, Job] = {}
    origin: Revision | None = None
    """The repository that contains the file, if it was read for a reference such as `my-org/ci/FILE@v2`."""

    def trigger(self, event: str) -> Trigger | None:
        """Return the trigger for an event."""
        return next((trigger for trigger in self.triggers if trigger.event == event), None)

    @property
    def outputs(self) -> dict[str, Text]:
        """The expression of each output for a caller."""
        return trigger.outputs if (trigger := self.trigger("workflow_call")) is not None else {}

    @cached_property
    def has_output_conditions(self) -> bool:
        """Return whether the `if` of any job names an output."""
        return any(job.condition is not None and ".outputs." in job.condition.text for job in self.jobs.values())


class WorkflowFile(Struct, kw_only=True):
    """The result of parsing a workflow file."""

    workflow: Workflow | None
    """None if GitHub rejects the file, or if it does not contain a workflow."""
    refused: list[Diagnostic] = []
    """Reasons why GitHub rejects the file."""
    refused_if_read_only: list[Diagnostic] = []
    """Further reasons, if the default token of the repository can only read."""
    ignored: list[Diagnostic] = []
    """Settings that GitHub accepts, but that have no effect."""
    unclear: list[Diagnostic] = []
    """Keys that `auditor` does not know, and calls of unreadable files. GitHub may accept them."""
    generated_from: str = ""
    """Name of the Markdown file from which the workflow was generated (GitHub Agentic Workflows). A change belongs
    there."""


class Action(Struct, frozen=True, kw_only=True):
    """An `action.yml` file."""

    path: str
    at: At
    using: str
    """`composite`, `docker`, `node24` and others."""
    inputs: dict[str, Input] = {}
    outputs: dict[str, Text] = {}
    steps: tuple[Step, ...] = ()
    """The steps of a composite action."""
    image: Text | None = None
    """The image of a Docker action, or the path of its Dockerfile."""
    origin: Revision | None = None
    """The repository that contains the file, None for the repository of the job."""


def split_reference(reference: str) -> tuple[Revision, str] | None:
    """Return the repository and the path of `OWNER/NAME[/PATH]@REF`, None for any other text."""
    name, _, ref = reference.strip().partition("@")
    parts = name.split("/")
    repository = "/".join(parts[:2])
    if not (REPOSITORY.fullmatch(repository) and REF.fullmatch(ref)):
        return None
    return Revision(repository, ref), "/".join(parts[2:]).strip("/")


def local_path(reference: str) -> str:
    """Return the path of a workflow or action in the same repository, "" for another repository."""
    for start in ("./", "$/"):
        if reference.startswith(start):
            return reference.removeprefix(start).rstrip("/")
    return ""
