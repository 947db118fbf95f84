"""Mark the inputs of a GitHub Actions job that an outsider can choose: texts, code, artifacts and prompts.

An *outsider* is a person without write access. An *input* is anything that determines what a job does, apart from the
files of its own commit. This job runs the code of a fork, so its checkout becomes an input with `outsiders=True`:

    on: pull_request_target
    ...
    - uses: actions/checkout@v3.0.0
      with: {ref: "${{ github.event.pull_request.head.sha }}"}
    - run: make

If it is unknown whether an outsider can choose an input, the result is an `Uncertainty`, which can become a gap.

Other modules record the inputs in `CheckedOutCode` and its context. `OutsiderInputs` is called in this order:

1. For each *variant* of the job, such as one combination of its matrix: `start_job`.
2. For each step of this variant: `enter_step`, `add_action` if it uses an action, and `leave_step`.
3. After the last step: `finish_job`.
4. After all variants: `complete`, which returns the final inputs.

Terms:

- A *visit* is one kind of run in which an outsider takes part. The outsider can be the *author* of the pull request or
  issue, the *actor* who causes the event, or both. `Guards` evaluates the `if` conditions for each visit.
- `OutsiderRuns` contains the visits that reach a job, a step or some files. It maps the index of each visit to the reason
  why a check may end this visit earlier, or to "" if the visit certainly gets there.
- `ANY_RUN` is an additional index for runs that no outsider starts. They can still download the artifact of a fork.
- *Foreign* files are checkouts and artifacts that an outsider can choose.
- An input is *fixed* if its content is determined when the run starts, like a commit and unlike a branch.
"""

import re
from collections.abc import Collection
from typing import NamedTuple

from msgspec import UNSET, Struct
from msgspec.structs import replace

from auditor.analysis.steps.inputs.checked_out_code import ANY_RUN, CheckedOutCode, OutsiderRuns
from auditor.analysis.steps.scripts.traced_values import FORK_ONLY, ValueOrigin, chosen
from auditor.analysis.tools.loading import find_action_row
from auditor.analysis.vocabulary.secrets import only_reports
from auditor.collectors.github_actions import known_actions
from auditor.collectors.github_actions.credentials.job_secrets import list_git_tokens
from auditor.collectors.github_actions.credentials.permissions import list_token_writes
from auditor.collectors.github_actions.credentials.secrets import AUTOMATIC
from auditor.collectors.github_actions.inputs.event_origins import lacks_request_runs, list_source_branches
from auditor.collectors.github_actions.inputs.fetching_actions import searches_forks
from auditor.collectors.github_actions.inputs.guards import Guards, Visit
from auditor.collectors.github_actions.inputs.value_origins import trace
from auditor.collectors.github_actions.jobs.job_signs import available_secrets
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.inputs import Input
from auditor.model.place import At
from auditor.model.question import AnswerType
from auditor.readers.text.located import Text
from auditor.readers.text.word_lists import WordLists

_CHECKOUT_RELEASES = WordLists(__file__, "outsider_inputs.yaml")
"""The commits and versions of `actions/checkout` that refuse or accept the code of forks."""
_LISTED_DIGITS = 8
"""The length of the commits in these lists."""
_VERSION = re.compile(r"v?(?P<major>\d{1,3})(?:\.(?P<minor>\d{1,3})[.\d]*)?")
_CHOSEN_BY_MEMBERS = re.compile(
    r"^(?:inputs|vars)\.|^gh release|(?<!head)\.labels?\b|\.milestone|\.category|\bbase|\.issue\.pull_request$"
)
"""Names of inputs whose values an outsider cannot write, such as labels and the base branch."""
_COMMENTING_PERMISSIONS = frozenset(
    {"checks", "discussions", "issues", "pull-requests", "repository-projects", "security-events", "statuses"}
)
"""Permissions of the token that can neither change code nor publish anything."""
_UPSTREAM_COMMIT = "github.event.workflow_run.head_sha"
_DESCRIBE_HINT = "Review what the action does with the event, and describe it under `tools` in auditor.yaml."
_READ_HINT = "Make the called workflow readable, or do not pass secrets to it for this event."
_TOKEN_HINT = "Make the called workflow readable, or limit `permissions` of the job to reading and commenting."  # noqa: S105
_GUARD_HINT = "Exclude forks and outsiders in the `if` of the job, or do not use the value in this step."


class Uncertainty(NamedTuple):
    """An input or action that an outsider may control, although the files do not prove it."""

    reason: str
    """What is unknown, as a message."""
    hint: str
    """What the user can do about it."""
    at: At

    @property
    def hint_type(self) -> AnswerType:
        """Return what the hint needs."""
        return "declaration" if self.hint == _DESCRIBE_HINT else "edit"


class OutsiderInputs(Struct):
    """Follows the steps of one job, and marks the inputs that outsiders choose."""

    guards: Guards
    uncertainties: list[Uncertainty] = []
    _may_get_unreviewed_commit: bool = False
    """Whether the commit of the run that starts the workflow can reach the job from a fork or an unreviewed branch."""
    _passed_files: list[Input] = []
    """Files of outsiders that a program only receives. They count if the job changes production."""
    _passed_file_uncertainties: list[Uncertainty] = []
    """The uncertainties about such files. They also count only if the job changes production."""
    _job_id: str = ""
    """Empty until the first variant starts."""
    _checked_count: int = 0
    """The number of recorded inputs that `_mark_new_texts` has seen."""
    _variant_start: int = 0
    """The position of the first input of this variant."""
    _controlled_steps: list[str] = []
    """The IDs of the steps that run after an outsider has taken control, which can replace their outputs."""

    def start_job(self, lookup: Lookup, code: CheckedOutCode) -> None:
        """Start a variant of the job."""
        code.outsider_runs = self.guards.start_job(lookup) | {ANY_RUN: ""}
        self._job_id = lookup.node.id
        self._variant_start = len(code.context.actions.inputs)
        self._controlled_steps = []
        self._mark_new_texts(code)
        if lookup.node.problem:
            self._note_unread_workflow(lookup, code.outsider_runs)

    def enter_step(self, step: Step, lookup: Lookup, code: CheckedOutCode) -> OutsiderRuns:
        """Limit `outsider_runs` to the visits in which a step runs. Return the previous value for `leave_step`."""
        outer = code.outsider_runs
        code.outsider_runs = self.guards.enter_step(step, lookup, _only_visits(outer)) | {ANY_RUN: ""}
        # A step can send the files of a fork to another target, such as a preview.
        outsider_runs = _only_visits(code.outsider_runs) if any(code.list_foreign()) else {}
        code.redirected = {
            index for index in outsider_runs if _has_other_values(step, lookup, self.guards.visits[index])
        }
        return outer

    def add_action(
        self, step: Step, action: ActionStep, lookup: Lookup, code: CheckedOutCode, *, is_declared: bool
    ) -> None:
        """Record an action whose steps are not evaluated. `is_declared`: `tools` in auditor.yaml describes it."""
        if "download" in action.name and "artifact" in action.name:  # this also applies to `ANY_RUN`
            self._add_artifact(step, action, lookup, code)
            return
        outsider_runs = _only_visits(code.outsider_runs)
        if not outsider_runs:
            return
        if action.name == "actions/checkout":
            self._limit_checkout(step, action, lookup, code)
            return
        if action.name == "actions/github-script" and "downloadArtifact" in action.value("script"):
            code.archive = step.at
            return
        catalog_row = find_action_row(action.name)
        if "coding_agent" in catalog_row.traits:
            self._add_prompts(action, catalog_row.lists.get("admitting_input"), outsider_runs, code)
            return
        if _dispatches_for_members(action) or is_declared or known_actions.is_known(action.name):
            return
        if _may_expose_secret(step, action, lookup):
            self._note_unread_code(action.name, step.at, _DESCRIBE_HINT, outsider_runs)
            self._note_unread_after_label(action.name, step.at, _DESCRIBE_HINT, code)

    def leave_step(self, step: Step, lookup: Lookup, code: CheckedOutCode, outer: OutsiderRuns) -> None:
        """Mark the texts that a step has recorded, and restore the runs that `enter_step` has returned."""
        self._mark_new_texts(code)
        if outsider_runs := _only_visits(code.outsider_runs):
            self.guards.leave_step(step, lookup, outsider_runs)
            is_in_composite_action = lookup.call is not None
            if step.id and not is_in_composite_action and self._list_takeovers(code):
                self._controlled_steps.append(step.id)
        code.outsider_runs = outer

    def finish_job(self, lookup: Lookup, code: CheckedOutCode) -> None:
        """Mark the checkouts and artifacts that the variant has used, and record its effect on later jobs."""
        self._may_get_unreviewed_commit |= any(code.list_foreign()) or not _follows_default_branch(lookup)
        self._mark_foreign_files(code)
        self._record_controlled_outputs(lookup, code)

    def complete(self, inputs: list[Input], *, changes_production: bool) -> list[Input]:
        """Return the final inputs of the job, without those that exist only for forks which cannot reach it."""
        if changes_production:
            inputs = [*inputs, *self._passed_files]
            self.uncertainties += self._passed_file_uncertainties
        # An input can be recorded both with and without the mark. The marked one replaces the other.
        superseded = {replace(item, outsiders=UNSET, needs_label=UNSET) for item in inputs if item.outsiders}
        if self._job_id and not self._may_get_unreviewed_commit and not superseded:
            inputs = [item for item in inputs if not (item.type == "code" and item.name == _UPSTREAM_COMMIT)]
        kept = []
        for item in inputs:
            if item.ref == FORK_ONLY:  # such a value is an input only if an outsider can choose it
                if item.outsiders:
                    kept.append(replace(item, ref=""))
            elif item.outsiders or item not in superseded:
                kept.append(item)
        return _merge_texts(kept)

    # Marking inputs

    def _mark_new_texts(self, code: CheckedOutCode) -> None:
        """Mark the inputs that were recorded since the last call, except for checkouts and options."""
        inputs = code.context.actions.inputs
        if self.guards.visits:
            for position in range(self._checked_count, len(inputs)):
                item = inputs[position]
                if item.type in {"code", "option"}:
                    continue
                if item.name == "git log" and not any(code.list_foreign()):  # the job has no commits of a fork
                    continue
                inputs[position] = self._mark(item, _only_visits(code.outsider_runs).items(), self.uncertainties)
        self._checked_count = len(inputs)

    def _mark_foreign_files(self, code: CheckedOutCode) -> None:
        """Mark the files that a command runs (`run_by`), and keep those that a command only receives (`named_by`)."""
        for files in code.list_foreign():
            if files.named_by:
                may_run_unnoticed = not files.is_artifact and not files.run_by
                for item in files.inputs:
                    self._keep_passed_file(item, files.named_by, may_run_unnoticed=may_run_unnoticed)
            files.inputs = [self._mark(item, files.run_by, self.uncertainties) for item in files.inputs]

    def _keep_passed_file(
        self, item: Input, outsider_runs: Collection[tuple[int, str]], *, may_run_unnoticed: bool
    ) -> None:
        """Keep a file that a program receives, if an outsider chooses it."""
        marked = self._mark(item, outsider_runs, self._passed_file_uncertainties)
        if not marked.outsiders:
            return
        self._passed_files.append(marked)
        if may_run_unnoticed:
            reason = "A program receives the code of a fork, and it is unknown whether it runs this code."
            hint = "Read the files in a workflow that `pull_request` starts."
            self.uncertainties.append(Uncertainty(reason, hint, item.at))

    def _mark(self, item: Input, outsider_runs: Collection[tuple[int, str]], uncertainties: list[Uncertainty]) -> Input:
        """Return an input with `outsiders=True` if an outsider certainly chooses it, otherwise return it unchanged.

        `outsider_runs`: the items of `OutsiderRuns`. If an outsider only may choose the input, add this to `uncertainties`.
        """
        if item.origin not in {"event", "run", "unknown"} or item.outsiders or _CHOSEN_BY_MEMBERS.search(item.name):
            return item
        obstacles = [
            obstacle
            for index, obstacle in outsider_runs
            if index == ANY_RUN or _chooses(self.guards.visits[index], item)
        ]
        if not obstacles:  # no run in which an outsider chooses it gets here
            return item
        if item.origin == "unknown":
            cause = item.source  # for this origin, `source` contains the reason
        elif "" in obstacles:  # at least one such run has no obstacle
            return self._with_outsiders(item, [index for index, _ in outsider_runs])
        else:
            cause = f"The job may exclude them, but {min(obstacles)}."
        reason = f"People without write access may run code through `{item.name[:120]}`. {cause}"
        uncertainties.append(Uncertainty(reason, _GUARD_HINT, item.at))
        return item

    def _with_outsiders(self, item: Input, indexes: list[int]) -> Input:
        """Return an input with the mark, its event, and whether the outsider needs a label in all these visits."""
        visits = self.guards.visits
        events = [visits[index].event.name for index in indexes] if item.origin == "event" else []
        needs_label = ANY_RUN not in indexes and all(
            visits[index].needs_label(self._job_id) for index in indexes if _chooses(visits[index], item)
        )
        source = item.source or min(events, default="")
        return replace(item, outsiders=True, needs_label=needs_label or UNSET, source=source)

    # Outputs of a job that an outsider controls

    def _list_takeovers(self, code: CheckedOutCode) -> list[Input]:
        """Return the inputs with which an outsider has taken control of this variant so far."""
        inputs = code.context.actions.inputs[self._variant_start :]
        for files in code.list_foreign():
            # `finish_job` records the uncertainties about these files.
            inputs += [self._mark(item, files.run_by, uncertainties=[]) for item in files.inputs]
        return [item for item in inputs if item.outsiders]

    def _record_controlled_outputs(self, lookup: Lookup, code: CheckedOutCode) -> None:
        """Record for later jobs that an outsider controls this job, and which outputs the outsider can replace."""
        takeovers = self._list_takeovers(code)
        if not takeovers and not any(item.outsiders for item in code.context.actions.inputs):
            return
        # The key alone marks the artifacts of this job as foreign, even if the outsider controls no output.
        outputs = lookup.traced[f"{lookup.node.id}#outsiders"] = {}
        if not takeovers:
            return
        job = lookup.node.job
        is_fixed = all(item.fixed for item in takeovers)
        for name, value in job.outputs.items():
            if any(f"steps.{step_id}.outputs" in value.text for step_id in self._controlled_steps):
                reference = f"needs.{job.id}.outputs.{name}"
                outputs[name] = chosen(ValueOrigin(reference, "event", "", value.at, fixed=is_fixed, ref=FORK_ONLY))

    # Actions that fetch the files or texts of outsiders

    def _add_artifact(self, step: Step, action: ActionStep, lookup: Lookup, code: CheckedOutCode) -> None:
        """Record an artifact of another run, or of a job of this run in which an outsider runs code."""
        run_id = action.value("run-id") or action.value("run_id")
        names_other_run = bool(run_id) and "github.run_id" not in run_id
        is_from_this_run = action.name == "actions/download-artifact" and not names_other_run
        outsider_runs = _only_visits(code.outsider_runs)
        if is_from_this_run:
            if not self._follows_controlled_job(lookup):
                outsider_runs = {}
        elif not names_other_run and action.name.startswith("dawidd6/"):  # this action searches for a run
            if not searches_forks(action):
                outsider_runs = {}
            elif not action.value("commit"):
                outsider_runs = {ANY_RUN: ""}
        path = trace(step.inputs["path"], lookup).text if "path" in step.inputs else "."
        folder = code.resolve_path(".", path)
        code.add_artifact(action.value("name", "*"), folder, step.at, outsider_runs, fixed=is_from_this_run)

    def _follows_controlled_job(self, lookup: Lookup) -> bool:
        """Return whether an outsider controls one of the jobs that precede this job."""
        if not self.guards.visits:
            return False
        graph = self.guards.visits[0].graph  # the order of the jobs is the same in all visits
        return any(f"{name}#outsiders" in lookup.traced for name in graph.preceding_jobs(lookup.node.id))

    def _limit_checkout(self, step: Step, action: ActionStep, lookup: Lookup, code: CheckedOutCode) -> None:
        """Remove the visits in which `actions/checkout` cannot get the code of a fork."""
        checkout, visits = code.last_checkout, self.guards.visits
        ref_input = step.inputs.get("ref", Text("", step.at))
        repository_input = step.inputs.get("repository", Text("", step.at))
        ref, repository = trace(ref_input, lookup), trace(repository_input, lookup)

        # Keep the visits in which a person chooses the ref or the repository.
        checkout.outsider_runs = {
            index: obstacle
            for index, obstacle in checkout.outsider_runs.items()
            if any(trace(text, lookup, visits[index].graph.run).origins for text in (ref_input, repository_input))
        }
        if not repository.origins and all(origin.form == "name" for origin in ref.origins):
            checkout.outsider_runs = {}  # a branch with this name in the repository itself
            return

        # Recent versions of the action fail if their inputs name a fork or its commit, unless the step allows this.
        names_fork = (
            "refs/pull/" in "".join(ref.texts)
            or any(origin.is_commit for origin in ref.origins)
            or any(origin.name.endswith(".full_name") for origin in repository.origins)
        )
        if not names_fork or action.may_be_enabled("allow-unsafe-pr-checkout"):
            return
        protected_events = {"pull_request_target", "workflow_run"}
        protected = [index for index in checkout.outsider_runs if visits[index].event.name in protected_events]
        refuses_forks = _refuses_forks(action.reference, lookup.run.host)
        if refuses_forks is None:
            obstacle = "it is unknown whether this `actions/checkout` refuses forks"
            checkout.outsider_runs |= dict.fromkeys(protected, obstacle)
        elif refuses_forks:
            for index in protected:
                del checkout.outsider_runs[index]
            if len(ref.texts) == 1:  # with several possible refs, the step does not always fail
                self.guards.fail(step, lookup, protected)

    def _add_prompts(
        self, action: ActionStep, admitting_input: str | None, outsider_runs: OutsiderRuns, code: CheckedOutCode
    ) -> None:
        """Record the prompt of a coding agent for each event with which an outsider can start it.

        `admitting_input`: the input that lists further users who may start the agent, None if the action has none.
        """
        if admitting_input is not None:
            admitted_users = action.value(admitting_input)
            # `*` admits everyone. `.login` and `actor` admit the person who caused the event.
            if not any(word in admitted_users for word in ("*", ".login", "actor")):
                return
        at = action.input_location(admitting_input or "prompt")
        prompt = Input(type="text", name=f"prompt of {action.name}", origin="event", fixed=True, at=at)
        for event in sorted({self.guards.visits[index].event.name for index in outsider_runs}):
            marked = self._mark(replace(prompt, source=event), outsider_runs.items(), self.uncertainties)
            if marked.outsiders:
                code.context.actions.inputs.append(marked)

    # Workflows and actions that were not read

    def _note_unread_workflow(self, lookup: Lookup, outsider_runs: OutsiderRuns) -> None:
        """Record an uncertainty if the job passes secrets or a token with write access to an unread workflow."""
        job = lookup.node.job
        if job.uses is None:
            return
        if job.secrets or job.inherits_secrets:
            self._note_unread_code(job.uses.text, job.at, _READ_HINT, outsider_runs)
        elif not _COMMENTING_PERMISSIONS.issuperset(list_token_writes(lookup.node)):
            self._note_unread_code(
                job.uses.text, job.at, _TOKEN_HINT, outsider_runs, "a token that may have write access"
            )

    def _note_unread_code(
        self, name: str, at: At, hint: str, outsider_runs: OutsiderRuns, credential: str = "a secret"
    ) -> None:
        """Record an uncertainty if outsiders can start an unread workflow or action that receives a credential."""
        visits = [self.guards.visits[index] for index in _only_visits(outsider_runs)]
        events = [visit.event for visit in visits if visit.outsider.is_actor and not lacks_request_runs(visit.event)]
        if events:
            event = events[0].name
            reason = f"`{name[:120]}` was not read. It receives {credential} on `{event}`, which outsiders can cause."
            self.uncertainties.append(Uncertainty(reason, hint, at))

    def _note_unread_after_label(self, name: str, at: At, hint: str, code: CheckedOutCode) -> None:
        """Record an unread action that works on a fork. A label approves one commit, but the action can load a later one."""
        with_fork: set[int] = set()
        for files in code.list_foreign():
            if not files.is_artifact:
                with_fork.update(files.outsider_runs)
        visits = (self.guards.visits[index] for index in _only_visits(code.outsider_runs) if index in with_fork)
        if any(not visit.outsider.is_actor and visit.needs_label(self._job_id) for visit in visits):
            reason = f"`{name[:120]}` was not read. It receives a secret and a fork, which can change after the label."
            self.uncertainties.append(Uncertainty(reason, hint, at))


def _only_visits(outsider_runs: OutsiderRuns) -> OutsiderRuns:
    """Return the runs without `ANY_RUN`."""
    return {index: obstacle for index, obstacle in outsider_runs.items() if index != ANY_RUN}


def _has_other_values(step: Step, lookup: Lookup, visit: Visit) -> bool:
    """Return whether an expression in a step selects other values for a visit than for other runs of its event."""
    events = tuple(event for event in lookup.run.events if event.name == visit.event.name)
    lookup = lookup.enter(replace(lookup.run, events=events))
    texts = list(step.inputs.values())
    if step.run is not None:
        for variables in lookup.env:
            texts += [text for name, text in variables.items() if name in step.run.text]
        texts.append(Text(step.run.text, step.at))
    return any(trace(text, lookup) != trace(text, lookup, visit.graph.run) for text in texts)


def _dispatches_for_members(action: ActionStep) -> bool:
    """Return whether an action only passes on the commands of people with write access."""
    return (
        action.name == "peter-evans/slash-command-dispatch"
        and action.value("permission") in {"", "write", "maintain", "admin"}
        and not (action.value("config") or action.value("config-from-file"))
    )


def _may_expose_secret(step: Step, action: ActionStep, lookup: Lookup) -> bool:
    """Return whether an unread action receives a secret that matters.

    The automatic token and secrets for reports do not count. Neither does a token for GitHub, if the action only sorts
    issues or looks up members.
    """
    secrets = available_secrets(step, lookup) - {AUTOMATIC}
    is_triage = re.search(r"/.*\b(?:assign|label(?:s|l?er)?|membership|milestone)\b", action.name) is not None
    words = set(re.split(r"[/_-]", "-".join([action.name.partition("/")[2], *action.inputs])))
    may_run_code = not words.isdisjoint({"agent", "ai", "command", "llm", "model", "prompt", "run", "script"})
    if is_triage and not may_run_code:
        secrets -= list_git_tokens(lookup)
    return not all(only_reports(secret, action.name) for secret in secrets)


def _follows_default_branch(lookup: Lookup) -> bool:
    """Return whether `workflow_run` directly follows pull requests, and accepts only the name of the default branch.
    Later in a chain of workflows, `actions/checkout` does not reject forks."""
    is_direct = any(event.follows_request and "workflow_run" not in event.upstream for event in lookup.run.events)
    if not is_direct or lookup.node.problem:
        return False
    return list_source_branches(lookup) == [lookup.run.default_branch or "main"]


def _merge_texts(inputs: list[Input]) -> list[Input]:
    """Remove duplicates, and keep only the first use of a text in each line. A proven use replaces unknown ones."""
    proven = {(item.name, item.at) for item in inputs if item.type == "text" and item.origin != "unknown"}
    merged: dict[Input, Input] = {}
    for item in inputs:
        if not item.used_as:
            merged.setdefault(item, item)
        elif item.origin != "unknown" or (item.name, item.at) not in proven:
            merged.setdefault(replace(item, used_as=UNSET), item)
    return list(merged.values())


def _chooses(visit: Visit, item: Input) -> bool:
    """Return whether the outsider of a visit chooses an input."""
    is_from_other_event = item.origin == "event" and item.source not in {visit.event.name, ""}
    if is_from_other_event:
        return False
    if item.name.startswith(("github.event.comment", "prompt of ")) or item.name in {"github", "github.event"}:
        return visit.outsider.is_actor
    # A member who labels or merges a pull request approves its state at that time.
    is_approved = item.fixed and visit.event.name == "pull_request_target" and not visit.outsider.is_actor
    return visit.outsider.is_author and not is_approved


def _refuses_forks(reference: str, host: str) -> bool | None:
    """Return whether a commit, tag or branch of `actions/checkout` refuses forks, None if it is unknown."""
    commit = reference[:_LISTED_DIGITS]
    if commit in _CHECKOUT_RELEASES.words("refusing_commits"):
        return True
    if commit in _CHECKOUT_RELEASES.words("accepting_commits"):
        return False

    # GitHub Enterprise Server has its own copy of the action, whose branch and major tags can be older.
    newest_refuses = True if host in {"", "github.com"} else None
    version = _VERSION.fullmatch(reference)
    if version is None:
        return newest_refuses if reference == "main" else None
    major, minor = version["major"], version["minor"]
    # Major versions that the list lacks are newer, and always refuse. No release of v1 does.
    first_refusing_minor = int(_CHECKOUT_RELEASES.mapping("refusing_versions").get(major, "0"))
    if minor is None and first_refusing_minor:  # a tag such as `v4` moves to the newest release of its major version
        return False if major == "1" else newest_refuses
    return int(minor or 0) >= first_refusing_minor
