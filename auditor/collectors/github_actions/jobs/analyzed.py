"""A job whose steps were evaluated, and what the jobs of a repository share."""

from collections.abc import Callable, Mapping
from functools import cache

from msgspec import Struct

from auditor.analysis.production.signs import JobSigns
from auditor.analysis.production.unread_ratings import UnreadStep
from auditor.analysis.steps.commands.interpreting import values_reader
from auditor.analysis.steps.context import Actions
from auditor.analysis.steps.files.workspace import Workspace
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.calls.other_repositories import OtherRepositories
from auditor.collectors.github_actions.jobs.job_outputs import (
    Variant,
)
from auditor.collectors.github_actions.parsing.actions import read_action
from auditor.collectors.github_actions.parsing.workflow import Action, Workflow
from auditor.collectors.github_actions.steps.job_files import JobFiles
from auditor.collectors.github_actions.steps.steps import StepReader
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.configuration import Scope
from auditor.model.facts.actions import Secret, Touch
from auditor.model.place import At
from auditor.readers.text.files import Unreadable


class Repository(Struct, frozen=True, kw_only=True):
    """What all jobs of a repository share."""

    name: str
    scope: Scope
    workspace: Workspace
    find_action: Callable[[str], Action | None]
    read_values: Callable[[str], dict[str, str] | None]
    locked: Callable[[str], Mapping[str, str]]
    """Returns, for the path of a workflow, the commits of its actions in the lockfile."""
    others: OtherRepositories
    finished: dict[str, list[Actions]] = {}
    """Path of an evaluated workflow -> the outputs and artifacts of its jobs, for workflows that run after it."""
    analyzed: dict[str, list[AnalyzedJob]] = {}
    """Path of an evaluated workflow -> its jobs in all pipelines."""

    def create_files(self) -> JobFiles:
        """Return the file system of a job without checkouts."""
        return JobFiles(workspace=self.workspace, find_own_action=self.find_action, others=self.others)

    def locked_actions(self, workflow: Workflow) -> Mapping[str, str]:
        """Return the commits of a workflow's actions, from the lockfile of the repository that contains it."""
        origin = workflow.origin
        return self.locked(workflow.path) if origin is None else self.others.locked_actions(origin, workflow.path)


def create_repository(
    name: str, workspace: Workspace, others: OtherRepositories, locked: Callable[[str], Mapping[str, str]]
) -> Repository:
    """Return a repository whose actions and values are read from a workspace."""

    @cache
    def find_action(folder: str) -> Action | None:
        try:
            return read_action(workspace, folder)
        except Unreadable:
            return None

    return Repository(
        name=name,
        scope=workspace.context.scope,
        workspace=workspace,
        find_action=find_action,
        read_values=values_reader(workspace),
        locked=locked,
        others=others,
    )


class AnalyzedJob(Struct, kw_only=True):
    """A job in one environment, with its effects."""

    id: str
    node: JobNode
    environment: str | None
    lookup: Lookup
    actions: Actions
    variants: list[Variant]
    reader: StepReader
    signs: JobSigns
    secrets: list[Secret]
    runners: list[tuple[str, ...]]
    """The labels of each runner that it can select."""
    known_touches: list[Touch] = []
    """Its changes without those of unknown commands."""
    unread_steps: list[UnreadStep] = []
    """The unknown commands that deploy or may deploy, which depends on the scope."""
    side_branches: dict[At, str] = {}
    """The location of an input -> a pattern of side branches for which it has the same value."""
    has_undecided_start: bool = False
    """Whether the unknown output of a script determines if it runs for pull requests."""
