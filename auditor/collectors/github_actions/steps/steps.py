"""Evaluate the steps of a GitHub Actions job in order, and record what they do. Nothing is executed.

`StepReader.run` takes one *variant* of a job, which is one combination of its matrix and inputs. It appends the *effects* of
the steps to the lists in `context.actions`. These steps add a build and a pushed image, a deployment, and a probe that
cannot fail the job:

    - uses: docker/build-push-action@v6
      with: {push: true, tags: ghcr.io/my-org/shop:1.0}
    - run: helm upgrade shop ./chart
    - run: curl --fail https://shop.example.com
      continue-on-error: true

For each step that can run, the reader does this:

1. Note the lengths of the lists (`_Counts`). Everything after these positions belongs to the step.
2. Evaluate its script (`script_steps`) or action. The steps of a composite action are evaluated recursively. Other actions
   are either in `known_actions`, or unknown (`unknown_actions`).
3. Adjust the new effects to `if` and `continue-on-error`. A deployment that runs only after a failure is a rollback.
4. Pass the step to the helpers that follow credentials, notifications and outsiders (people without write access).

Terms:

- A *touch* is an action on an external system, such as a deployment or a migration.
- A *probe* is a request or test script. After a deployment, it is a smoke test.
- An *unknown effect* is a command or action that is not understood. *Clues* are the names and arguments around it.
- An action is *declared* if a user describes it under `tools` in auditor.yaml.
- A `Lookup` has the values of expressions such as `${{ matrix.region }}` at one position in the job.
- `level` is the number of composite actions that contain a step. It is 0 for the steps of the job itself.
- `why` is the reason why a failure of a step does not fail the job. It is "" if the job fails.
- The *budget* limits the work for one workflow. Exceeding it raises TooLargeError.
"""

import re
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from msgspec import Struct, field
from msgspec.structs import replace

from auditor.analysis.steps.commands.checks.smoke_tests import STEP_NAME, record_named_step
from auditor.analysis.steps.context import Actions, Clues, JobContext
from auditor.analysis.steps.credentials import loaded_secrets
from auditor.analysis.steps.images.deletions import record_deletion
from auditor.analysis.steps.inputs.checked_out_code import CheckedOutCode
from auditor.analysis.steps.inputs.downloads import finish_downloads
from auditor.analysis.steps.job_fields import ACTIONS
from auditor.collectors.github_actions import known_actions
from auditor.collectors.github_actions.budget import CHANGING_JOB, STEP, Budget
from auditor.collectors.github_actions.calls import other_actions
from auditor.collectors.github_actions.calls.declared_actions import find_declaration, name_action
from auditor.collectors.github_actions.credentials.account_uses import AccountUses
from auditor.collectors.github_actions.credentials.step_credentials import StepCredentials, count_effects
from auditor.collectors.github_actions.inputs.fetching_actions import (
    downloads_into_workspace,
    find_chosen_ref,
    record_fetched_files,
)
from auditor.collectors.github_actions.inputs.outsider_inputs import OutsiderInputs
from auditor.collectors.github_actions.inputs.value_inputs import ValueInputs
from auditor.collectors.github_actions.jobs.images import container_image, referenced_code
from auditor.collectors.github_actions.jobs.job_signs import note_step, note_unexplained_key
from auditor.collectors.github_actions.jobs.selected_stages import fill_other_stages
from auditor.collectors.github_actions.known_actions.similar_images import record_similar_copy
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.collectors.github_actions.parsing.actions import MAX_LEVELS
from auditor.collectors.github_actions.parsing.lockfile import lock_key
from auditor.collectors.github_actions.parsing.workflow import (
    DEFAULT_REF,
    Action,
    Script,
    Step,
    local_path,
    split_reference,
)
from auditor.collectors.github_actions.steps.action_inputs import describe_action
from auditor.collectors.github_actions.steps.called_scripts import include_scripts
from auditor.collectors.github_actions.steps.job_files import UNKNOWN_REVISION, JobFiles, names_other_repository
from auditor.collectors.github_actions.steps.own_action import is_own_action, record_own_action
from auditor.collectors.github_actions.steps.passed_tests import PassedTests, find_other_folder, may_use_folders
from auditor.collectors.github_actions.steps.script_steps import ScriptReader, find_inline_powershell
from auditor.collectors.github_actions.steps.skipped_releases import may_ignore_requests, remove_release, skips_release
from auditor.collectors.github_actions.steps.step_commits import mark_other_commits
from auditor.collectors.github_actions.steps.step_notifications import StepNotifications
from auditor.collectors.github_actions.steps.step_outputs import set_composite_outputs, set_outputs, set_unknown_outputs
from auditor.collectors.github_actions.steps.step_rollbacks import convert_to_rollback
from auditor.collectors.github_actions.steps.time_limits import limit_step
from auditor.collectors.github_actions.steps.unknown_actions import record_unknown_action, suggest_description
from auditor.collectors.github_actions.steps.weakening import count_actions, ignore_tests, mark_tested_outputs, weaken
from auditor.collectors.github_actions.values.conditions import (
    SUCCEEDED,
    can_be_skipped,
    is_possible,
    may_run,
    reacts_to_failure,
)
from auditor.collectors.github_actions.values.lookup import ActionCall, Lookup
from auditor.collectors.github_actions.values.read_outputs import is_output_tested
from auditor.collectors.github_actions.values.step_outcomes import (
    is_failure_raised,
    list_handled_steps,
    raise_saved_code,
)
from auditor.collectors.github_actions.values.step_values import StepValues
from auditor.model.facts.actions import JobImage
from auditor.model.ids import repository_of
from auditor.model.place import At
from auditor.readers.text.files import Unreadable
from auditor.readers.text.located import Text
from auditor.words import sentence

MAX_ACTION_STEPS = 1000
"""Steps of composite actions in one variant of a job. Actions that use each other several times multiply their steps."""
_RUN_REPOSITORY = re.compile(r"\$\{\{.*\bgithub\.(?:repository\b|event\.(?!inputs|client_payload))")
"""An expression for the repository of the run, or for a fork of it."""
_CHANGES_COMMIT = re.compile(r"\bgit (?:checkout|cherry-pick|merge|pull|rebase|reset|switch)\b")


class _Counts(NamedTuple):
    """The lengths of the lists in `Actions` before a step. The effects of the step start at these positions."""

    by_kind: dict[str, int]
    """Name of a list, such as `checks` or `publishes` -> its length. Other modules take the counts in this form."""
    touches: int
    probes: int
    logins: int
    dispatches: int
    unknown_effects: int
    declared_effects: int
    called_scripts: int
    local_changes: int
    verifications: int


class _FinishTime(NamedTuple):
    """When a step is finished. It is the key by which steps are sorted."""

    position: int
    """The index of the step itself, or of the step that waits for it."""
    is_foreground: bool
    """False sorts first: a background step is finished before the step that waits for it."""


class StepReader(Struct, kw_only=True):
    """Evaluates the steps of all variants of one job. Callers read the public fields afterward."""

    context: JobContext
    files: JobFiles
    """The files that the job has checked out."""
    locked: Mapping[str, str] = {}
    """Reference of an action -> commit, from the lockfile."""
    images: list[JobImage] = []
    """The actions and containers that the job uses."""
    notifications: StepNotifications = field(default_factory=StepNotifications)
    values: StepValues
    """The variables and outputs that the steps of the current variant have written."""
    value_inputs: ValueInputs
    """Traces who can choose the values and code that reach commands."""
    outsiders: OutsiderInputs
    credentials: StepCredentials = field(default_factory=StepCredentials)
    accounts: AccountUses = field(default_factory=AccountUses)
    """What the steps do on GitHub, and with which credentials."""
    unread_action: Text | None = None
    """The first local action that could not be read."""
    unread_scan: Text | None = None
    """The first unknown action whose name indicates a scan."""
    effects: dict[At, list[At]] = {}
    """Step of the job -> the locations of its changes, images, unknown commands and dispatches."""
    supporting_steps: set[At] = set()
    """The steps that log in, publish an image or test a service."""
    has_upstream_files: bool = False
    """Whether a step extracts an artifact of the run that started the workflow into the workspace."""
    chosen_ref: str = ""
    """The ref that the last checkout uses, if the person who starts the run can enter any ref. Empty for other refs."""
    windows: bool = False
    """Whether the job runs on Windows."""
    inner_rollbacks: set[At] = set()
    """The locations of the changes that run only after a failure in their own composite action."""
    _first_probe: int = 0
    """The number of probes before the current composite action, in which `failure()` is false for them."""
    _action_steps: int = 0
    """The number of steps of composite actions that were evaluated in this variant."""
    _continued: list[Step] = []
    """The earlier steps with `continue-on-error`."""
    _probes: dict[str, range] = {}
    """ID of such a step -> the positions of its probes in `Actions.probes`."""
    _tests: list[PassedTests] = []
    """The tests of the job, followed by those of each composite action that contains the current step."""
    _has_changes: bool = False
    """Whether a step of any variant has changed an environment or published."""
    _has_other_code: bool = False
    """Whether the job checks out another repository, to which its tests can belong."""
    _other_folders: set[str] = set()
    """The subfolders with other repositories. Only the steps that use these folders can belong to them."""
    _in_optional_action: bool = False
    """Whether the current step belongs to a composite action that can be skipped."""

    def run(self, lookup: Lookup) -> None:
        """Evaluate the steps of one variant of the job."""
        self._reset_variant(lookup)
        self.value_inputs.start_job(lookup)
        self.outsiders.start_job(lookup, self.value_inputs.code)
        self._run_steps(lookup.node.job.steps, lookup, level=0)
        self.outsiders.finish_job(lookup, self.value_inputs.code)
        self.value_inputs.finish_job(lookup)
        finish_downloads(self.context)

    def _reset_variant(self, lookup: Lookup) -> None:
        """Forget the files, checkouts and cluster contexts of the previous variant, which ran on another machine."""
        actions = self.context.actions
        actions.current = {}
        actions.checkouts = {}
        actions.edits = []
        actions.server_copies = []
        actions.local_images = {}
        actions.file_secrets = {}
        actions.compared_digests = set()
        actions.has_cloned = actions.has_own_cluster = False
        actions.fetched.verifications = []
        self.context.variables = {}
        self._tests = [PassedTests()]
        self._continued = []
        self._probes = {}
        self.values = StepValues(self.context)
        self.files.clear()
        self.credentials.start_variant(actions)
        lookup.script_outputs.clear()  # all variants share these two dictionaries
        lookup.step_outputs.clear()
        if self._action_steps <= MAX_ACTION_STEPS:  # an exceeded limit also applies to the remaining variants
            self._action_steps = 0
        self.value_inputs = ValueInputs(CheckedOutCode(self.context))

    # A list of steps

    def _run_steps(self, steps: Iterable[Step], lookup: Lookup, level: int) -> None:
        """Evaluate the steps of the job or of a composite action."""
        actions, budget = self.context.actions, lookup.run.budget
        written = self.values.written
        ordered = _sort_by_finish(tuple(steps))
        evaluated: list[tuple[Step, Lookup]] = []
        counts: list[dict[str, int]] = []  # before each evaluated step
        for position, step in enumerate(ordered):
            step_lookup = _add_step_variables(step, lookup, written)
            operations_before = budget.operations
            if may_run(step, step_lookup):
                before = self._run_tracked_step(step, step_lookup, level, later_steps=ordered[position + 1 :])
                evaluated.append((step, step_lookup))
                counts.append(before.by_kind)
            if level == 0:
                budget.finish_step(step, budget.operations - operations_before)

        # A condition can skip a scan, signature or attestation, although the image is still pushed.
        if (actions.scans or actions.signs or actions.attests) and any(step.condition for step, _ in evaluated):
            from auditor.collectors.github_actions.jobs.bypassed_scans import mark_bypassed_steps

            mark_bypassed_steps(evaluated, [*counts, count_actions(actions)], actions)

    def _run_tracked_step(self, step: Step, lookup: Lookup, level: int, later_steps: list[Step]) -> _Counts:
        """Evaluate a step, and pass it to the helpers that follow the job. Return the counts before the step."""
        actions, budget = self.context.actions, lookup.run.budget
        budget.spend(STEP + len(self.context.variables))
        credential_counts = count_effects(actions)
        outer_outsider_runs = self.outsiders.enter_step(step, lookup, self.value_inputs.code)
        before = _count(actions)

        self._run_step(step, lookup, level, later_steps, before)

        with_scripts = include_scripts(step, actions.called_scripts[before.called_scripts :])
        if _has_supporting_effects(actions, before):
            self.supporting_steps.add(step.at)
        unread = actions.unknown_effects[before.unknown_effects :] + actions.declared_effects[before.declared_effects :]
        if unread and level == 0:
            self.notifications.add_unread(step, lookup, unread[0])
        self.notifications.add(with_scripts, lookup, level, actions.touches, (before.touches, before.unknown_effects))
        if level == 0:
            self._charge_for_changes(budget, before)
            self._note_effects(step, before)
        self.outsiders.leave_step(step, lookup, self.value_inputs.code, outer_outsider_runs)
        self.credentials.add(with_scripts, lookup, actions, credential_counts, is_optional=self._in_optional_action)
        self.accounts.add(with_scripts, lookup, self.context)
        self.credentials.accounts = self.accounts.found
        return before

    def _charge_for_changes(self, budget: Budget, before: _Counts) -> None:
        """Charge the budget for the work that the changes of a step cause later, in the controls."""
        actions = self.context.actions
        verbs = [touch.verb for touch in actions.touches[before.touches :] if touch.verb != "observe"]
        budget.add_deployments(verbs.count("deploy"))
        if not self._has_changes and (verbs or actions.publishes):
            self._has_changes = True
            budget.spend(CHANGING_JOB)

    def _note_effects(self, step: Step, before: _Counts) -> None:
        """Add the locations of a step's effects to `effects`."""
        actions = self.context.actions
        locations = [touch.at for touch in actions.touches[before.touches :]]
        locations += [publish.at for publish in actions.publishes[before.by_kind["publishes"] :]]
        locations += [tag.at for tag in actions.tag_creations[before.by_kind["tag_creations"] :]]
        locations += [effect.at for effect in actions.unknown_effects[before.unknown_effects :]]
        locations += [dispatch.at for dispatch in actions.dispatches[before.dispatches :]]
        if locations:
            self.effects.setdefault(step.at, []).extend(locations)

    # One step

    def _run_step(self, step: Step, lookup: Lookup, level: int, later_steps: list[Step], before: _Counts) -> None:
        """Record the effects of a step, and adjust them to its `if` and `continue-on-error`."""
        actions = self.context.actions
        action_steps_before = self._action_steps
        needs_failure = step.condition is not None and not is_possible(step.condition, lookup, SUCCEEDED)
        why = _explain_ignored_failure(step, lookup, later_steps)
        self.values.set_variables(lookup)

        # The folder and the name apply only during this step. A step without a name has that of the enclosing step.
        outer_folder, outer_name = actions.current.get("folder", ""), actions.current.get(STEP_NAME, "")
        actions.current[STEP_NAME] = step.name or outer_name
        has_inner_tests = self._run_code(step, lookup, level, later_steps, why)
        self._correct_effects(step, lookup, before, needs_failure=needs_failure)
        actions.current |= {"folder": outer_folder, STEP_NAME: outer_name}

        self._weaken_effects(step, lookup, later_steps, before, why)
        self._note_tests(step, lookup, before, later_steps, has_inner_tests=has_inner_tests)
        has_inner_steps = self._action_steps != action_steps_before
        if not has_inner_steps:
            mark_other_commits(step, lookup, self.value_inputs.code, before.by_kind)
        if self.inner_rollbacks and not has_inner_steps:  # a location can run several times, and the last time counts
            self.inner_rollbacks -= {touch.at for touch in actions.touches[before.touches :]}
        handles_failure = self._note_rollback(step, lookup, level, later_steps, before, needs_failure=needs_failure)
        if step.continue_on_error is not None:
            self._continued.append(step)
            self._probes[step.id] = range(before.probes, len(actions.probes))

        locations = [touch.at for touch in actions.touches[before.touches :]]
        locations += [effect.at for effect in actions.unknown_effects[before.unknown_effects :]]
        if level == 0 and not self._continued and not reacts_to_failure(step, lookup):
            self._note_skipped_effects(locations, before)
        locations += [dispatch.at for dispatch in actions.dispatches[before.dispatches :]]
        self._note_clues(step, lookup, locations, handles_failure=handles_failure)

    def _run_code(self, step: Step, lookup: Lookup, level: int, later_steps: list[Step], why: str) -> bool:
        """Evaluate the script or action of a step.

        Return whether it is a composite action that always runs tests, and can fail the job.
        """
        actions = self.context.actions
        first_audit = len(actions.audits)
        self._tests.append(PassedTests())

        # `staged_tests` are the tests of a version that receives no traffic yet. They protect the traffic only if their
        # failure skips the promotion. So the tests of a step with `continue-on-error` are discarded, and a step that
        # also runs after a failure does not see the earlier ones.
        saved_tests = dict(actions.staged_tests) if step.continue_on_error is not None else None
        if actions.staged_tests and reacts_to_failure(step, lookup):
            saved_tests = actions.staged_tests
            actions.staged_tests = {}

        if step.run is not None:
            if actions.storage.scan_reports and _is_optional(step, lookup, why):
                actions.storage.scan_reports.clear()
            self._run_script(step, raise_saved_code(step.id, step.run, later_steps, lookup), lookup)
        elif step.uses is not None:
            if "/upload-" not in step.uses.text:
                actions.storage.scan_reports.clear()
            first_login = len(actions.logins)
            self._run_action(step, step.uses, lookup, level, why)
            new_logins = actions.logins[first_login:]
            if new_logins and _is_optional(step, lookup, why):
                actions.logins[first_login:] = [replace(login, is_optional=True) for login in new_logins]
        self._note_audits(step, lookup, why, first_audit)

        if saved_tests is not None:
            actions.staged_tests = saved_tests
        inner_tests = self._tests.pop()
        return inner_tests.is_certain and not why

    def _run_script(self, step: Step, script: Script, lookup: Lookup) -> None:
        reader = ScriptReader(
            context=self.context,
            values=self.values,
            value_inputs=self.value_inputs,
            credentials=self.credentials,
            is_on_windows=self.windows,
            is_in_optional_action=self._in_optional_action,
        )
        reader.read(step, script, lookup)

    def _note_audits(self, step: Step, lookup: Lookup, why: str, first_audit: int) -> None:
        """Record a step that uses the action of `auditor`. If `if` can skip a step, its audits cannot fail the job."""
        actions = self.context.actions
        if step.uses is not None and is_own_action(step):
            del actions.audits[first_audit:]  # those of the action's script, if its copy can be read
            name, _, reference = step.uses.text.partition("@")
            record_own_action(describe_action(step, name, reference, lookup, self.context, self.values, why))
        if len(actions.audits) > first_audit and can_be_skipped(step, lookup):
            weaken(actions, {"audits": first_audit}, "`if` can skip the step")

    def _correct_effects(self, step: Step, lookup: Lookup, before: _Counts, *, needs_failure: bool) -> None:
        """Add and remove the effects that follow from the timeout, secrets, events, condition and name of a step."""
        actions = self.context.actions
        limit_step(actions, before.touches, step, lookup)
        if len(actions.unknown_effects) == before.unknown_effects and len(actions.touches) == before.touches:
            note_unexplained_key(step, lookup, self.context, before.by_kind)
        if skips_release(step, lookup) and not may_ignore_requests(self.context.workspace):
            remove_release(actions, before.by_kind)  # semantic-release publishes nothing for pull requests
        if needs_failure:  # the step does not run after a successful deployment, so it does not test one
            ignore_tests(actions, before.by_kind)
            if actions.touches:
                del actions.checks[before.by_kind["checks"] :]
        elif len(actions.probes) == before.probes:  # its name can still show a smoke test
            record_named_step(actions.unknown_effects[before.unknown_effects :], self.context)

    def _weaken_effects(self, step: Step, lookup: Lookup, later_steps: list[Step], before: _Counts, why: str) -> None:
        """Mark the effects of a step that cannot fail the job, and remove the verifications of an optional step."""
        actions = self.context.actions
        if len(actions.fetched.verifications) > before.verifications and _is_optional(step, lookup, why):
            del actions.fetched.verifications[before.verifications :]
        if why:
            weaken(actions, before.by_kind, why)
            for effect in actions.unknown_effects[before.unknown_effects :]:
                actions.clues.setdefault(effect.at, Clues()).why = why
        # If the exit code is ignored, a later step can still fail the job because of the output.
        ignores_exit_code = any(touch.fails is False for touch in actions.touches[before.touches :])
        if ignores_exit_code and is_output_tested(step, later_steps, lookup):
            mark_tested_outputs(actions, before.touches, lambda _: True)

    def _note_tests(
        self, step: Step, lookup: Lookup, before: _Counts, later_steps: list[Step], *, has_inner_tests: bool
    ) -> None:
        """Mark the Git tags and images of a step as tested if it runs only after tests have passed, and keep its tests.

        `has_inner_tests`: the step is a composite action that always runs tests.
        """
        actions = self.context.actions
        is_checkout = step.uses is not None and step.uses.text.lower().startswith("actions/checkout@")
        if is_checkout and (folder := find_other_folder(step, lookup)):
            self._other_folders.add(folder)
            return
        if is_checkout and names_other_repository(step, lookup):
            self._has_other_code = True
        is_for_this_repository = not may_use_folders(step, lookup, self._other_folders)
        if is_checkout or _changes_commit(step):  # the earlier tests were for another commit
            for tests in self._tests:
                tests.clear()

        is_build = step.uses is not None and step.uses.text.startswith("docker/build-push-action@")
        checks = actions.checks[before.by_kind["checks"] :] if step.run is not None or is_build else ()
        has_tests = has_inner_tests or any(check.of == "tests" and check.blocks for check in checks)
        passed_tests = self._tests[-1]
        is_tested = passed_tests.protects(step, lookup, self.values.written) or (is_build and has_tests)
        if is_tested and is_for_this_repository:
            _mark_tested(actions, before)
        if has_tests and is_for_this_repository and not self._has_other_code:
            passed_tests.add(step, lookup, later_steps, self.values.written)

    def _note_rollback(
        self, step: Step, lookup: Lookup, level: int, later_steps: list[Step], before: _Counts, *, needs_failure: bool
    ) -> bool:
        """Turn the deployments of a step into rollbacks if only a failure starts it. Return whether this is the case."""
        actions = self.context.actions
        if needs_failure:  # as with `if: failure()`
            noticed = self._list_noticed_probes(later_steps, lookup)
            convert_to_rollback(actions, before.touches, before.local_changes, noticed, self.inner_rollbacks)
            if level > 0:
                self.inner_rollbacks.update(touch.at for touch in actions.touches[before.touches :])
            return True
        handled: list[int] = []
        for step_id in list_handled_steps(step, lookup):  # as with `if: steps.smoke.outcome == 'failure'`
            handled += self._probes.get(step_id, ())
        if handled:
            convert_to_rollback(actions, before.touches, before.local_changes, handled, self.inner_rollbacks)
        return bool(handled)

    def _list_noticed_probes(self, later_steps: list[Step], lookup: Lookup) -> set[int]:
        """Return the positions of the probes whose failure makes `failure()` true for the current step."""
        # In a composite action, the runner uses the status of the action (FailureFunction.cs in actions/runner).
        noticed = set(range(self._first_probe, len(self.context.actions.probes)))
        for earlier in self._continued:
            # The job has not failed yet if a later step raises the failure of a probe.
            if is_failure_raised(earlier, later_steps, lookup):
                noticed.difference_update(self._probes[earlier.id])
        return noticed

    def _note_skipped_effects(self, locations: list[At], before: _Counts) -> None:
        """Record that the failure of an earlier probe skips the effects at these locations, if it fails the job."""
        actions = self.context.actions
        for probe in actions.probes[: before.probes]:
            skipped = actions.skipped_effects.setdefault(probe.at, set())
            if probe.fails:
                skipped.update(locations)

    def _note_clues(self, step: Step, lookup: Lookup, locations: list[At], *, handles_failure: bool) -> None:
        """Record the clues for the effects of a step, which show later whether they change production."""
        stored_secrets = self.credentials.list_stored()
        note_step(step, lookup, self.context, locations, stored_secrets, handles_failure=handles_failure)
        if self.values.may_be_replaced:  # an earlier step may have changed the variables in the arguments
            return
        for at in dict.fromkeys(locations):
            clues = self.context.actions.clues[at]
            clues.arguments = [fill_other_stages(word, lookup) for word in clues.arguments]

    # Actions

    def _run_action(self, step: Step, uses: Text, lookup: Lookup, level: int, why: str) -> None:
        """Evaluate an action, and replace its unknown effects if it is declared."""
        tools, declaration = self.context.workspace.tools, None
        if tools.tools:
            name = name_action(uses)
            if tools.find_action(name) is not None:
                reference = uses.text.partition("@")[2]
                action = describe_action(step, name, reference, lookup, self.context, self.values, why)
                declaration = find_declaration(action, step.inputs, lookup)
        if declaration is None:
            self._read_action(step, uses, lookup, level, why, is_declared=False)
            return
        with declaration.begin() as evaluated:
            self._read_action(step, uses, lookup, level, why, is_declared=True)
        self.values.set_variables(lookup)
        declaration.record(evaluated)

    def _read_action(self, step: Step, uses: Text, lookup: Lookup, level: int, why: str, *, is_declared: bool) -> None:
        """Evaluate an action by the form of `uses`: `./PATH`, `docker://IMAGE` or `OWNER/NAME@REF`."""
        folder = local_path(uses.text)
        if folder or uses.text in {"./", "."}:
            self._run_local_action(step, uses, folder or ".", lookup, level)
            return

        if uses.text.startswith("docker://"):
            image = container_image(uses.text, "image", uses.at)
            self._add_image(image)
            name, reference = image.name.removeprefix("docker.io/").removeprefix("ghcr.io/"), image.tag or ""
            is_known_action = (
                name.endswith("-action") and "args" in step.inputs and known_actions.find_key(name) == name
            )
            if not is_known_action:
                self._run_unknown_container(step, uses, lookup)
                return
        else:
            name, _, reference = uses.text.partition("@")
            self._add_image(referenced_code(uses, "action", self.locked.get(lock_key(uses.text), "")))

        script = find_inline_powershell(step, uses)
        if script is not None and not is_declared:
            self.value_inputs.run_action(step, uses, lookup)
            self._run_script(replace(step, shell=Text("pwsh {0}", step.at)), script, lookup)
            return

        action = describe_action(step, name, reference, lookup, self.context, self.values, why)
        self._note_files_and_variables(step, action, lookup)
        first_unknown = len(self.context.actions.unknown_effects)
        hint = self._run_remote_action(step, uses, action, lookup, level, is_declared=is_declared)
        suggest_description(step, uses, self.context.actions.unknown_effects[first_unknown:], self.context, hint)

    def _run_local_action(self, step: Step, uses: Text, folder: str, lookup: Lookup, level: int) -> None:
        """Evaluate an action by its path. `./` starts in the workspace, and `$/` in the repository of the step."""
        is_in_workspace = not uses.text.startswith("$/")
        if level >= MAX_LEVELS:
            action = None
        elif is_in_workspace:
            action = self.files.find_action(folder)
        else:
            origin = lookup.node.workflow.origin if lookup.call is None else lookup.call.origin
            action = self.files.read_action(origin, folder)

        if self.chosen_ref and uses.text.startswith("./"):  # the person who starts the run selects its code
            self._add_image(
                JobImage(reference=uses.text, name=folder, tag=self.chosen_ref, digest="", role="action", at=uses.at)
            )
        if action is None:
            self.unread_action = self.unread_action or uses
        elif action.image is not None and action.image.text.startswith("docker://"):
            self.context.actions.fetched.containers.append((action.image.text, action.image.at))
        self.value_inputs.code.note_command(None, [folder])
        if is_in_workspace:
            self.value_inputs.code.note_run(f"./{folder}", [], ".", uses.at)

        if action is not None and action.using == "composite":
            self._run_composite_action(step, action, lookup, level)
            return
        self.value_inputs.run_action(step, uses, lookup)
        set_unknown_outputs(step, lookup, self.context)
        self.context.add_unknown_command(uses.text[:120], uses.at, "action")
        suggest_description(step, uses, self.context.actions.unknown_effects[-1:], self.context)

    def _run_unknown_container(self, step: Step, uses: Text, lookup: Lookup) -> None:
        """Record a step that runs an image as an unknown effect."""
        self.value_inputs.run_action(step, uses, lookup)
        self.context.add_unknown_command(uses.text[:120], uses.at, "container")
        suggest_description(step, uses, self.context.actions.unknown_effects[-1:], self.context)
        self._note_possible_scanner(uses)

    def _note_files_and_variables(self, step: Step, action: ActionStep, lookup: Lookup) -> None:
        """Record the files, secrets and variables that an action provides to later steps."""
        record_fetched_files(action, lookup)
        loaded_secrets.note_action(action.name, self.context)
        if action.name == "actions/delete-package-versions" and action.value("package-type") == "container":
            record_deletion(action.value("package-name"), action.at, self.context)
        if action.name == "actions/checkout":
            self._check_out(step, action, lookup)
        self.has_upstream_files |= downloads_into_workspace(step)
        if action.name == "actions/github-script" and "script" in step.inputs:
            self.values.may_be_replaced |= "exportVariable" in step.inputs["script"].text
            loaded_secrets.note_token_use(step.inputs["script"].text, action.at, self.context)

    def _check_out(self, step: Step, action: ActionStep, lookup: Lookup) -> None:
        """Record which code `actions/checkout` provides to later steps."""
        if "path" not in step.inputs and not names_other_repository(step, lookup):
            self.chosen_ref = find_chosen_ref(step, lookup)
        repository, folder = action.value("repository"), action.value("path", ".")
        own_names = {"", lookup.run.repository.lower(), repository_of(self.context.identity).lower()}
        if repository.lower() in own_names or _RUN_REPOSITORY.match(repository):
            self.files.add_checkout(folder, None)  # None stands for the audited repository
        else:
            parts = split_reference(f"{repository}@{action.value('ref', DEFAULT_REF)}")
            self.files.add_checkout(folder, parts[0] if parts is not None else UNKNOWN_REVISION)

    def _run_remote_action(
        self, step: Step, uses: Text, action: ActionStep, lookup: Lookup, level: int, *, is_declared: bool
    ) -> str:
        """Evaluate an action of another repository: its steps if they can be read, otherwise its known effects.

        Return a hint on how to make the action readable, "" if this does not help.
        """
        hint, definition = "", None
        reference = f"{uses.text.partition('@')[0]}@{self.locked.get(lock_key(uses.text)) or action.reference}"
        if level < MAX_LEVELS and not uses.text.startswith("docker://"):
            try:
                definition = other_actions.read_composite_action(reference, step, action, lookup, self.files.others)
            except Unreadable as error:
                hint = error.hint or sentence(f"The action was not read, because {error.reason}")
                if error.hint_type:
                    self.context.actions.hint_types[hint] = error.hint_type
        if definition is not None:
            self._run_composite_action(step, definition, lookup, level)
            return ""

        self.value_inputs.run_action(step, uses, lookup)
        locked_action = replace(action, reference=reference.partition("@")[2])
        self.outsiders.add_action(step, locked_action, lookup, self.value_inputs.code, is_declared=is_declared)
        self._record_action_effects(step, uses, action, lookup, level, is_declared=is_declared)
        return hint

    def _record_action_effects(
        self, step: Step, uses: Text, action: ActionStep, lookup: Lookup, level: int, *, is_declared: bool
    ) -> None:
        """Record the effects and outputs of an action whose steps are not evaluated."""
        builds = self.context.actions.builds
        first_build, first_check = len(builds), len(self.context.actions.checks)
        is_recorded = known_actions.run_action(action)
        if not is_recorded and not is_declared:
            is_recorded = record_similar_copy(action)
        if not is_recorded:
            can_export_outputs = bool(step.id) and (level > 0 or bool(lookup.node.job.outputs))
            record_unknown_action(
                step, uses, action, first_check, is_declared=is_declared, can_export_outputs=can_export_outputs
            )
            self._note_possible_scanner(uses)

        if level == 0 and "digest" in action.outputs and action.outputs["digest"].kind == "build":
            builds[first_build:] = [replace(build, step=step.id) for build in builds[first_build:]]
        if step.id:
            set_outputs(step, lookup, self.context, action.outputs, has_unknown_outputs=not action.outputs)
        for output, text in action.values.items():
            lookup.step_outputs[f"{lookup.step_prefix}{step.id}.{output}"] = text

    def _run_composite_action(self, step: Step, action: Action, lookup: Lookup, level: int) -> None:
        """Evaluate the steps of a composite action with its inputs, and keep its outputs."""
        self._action_steps += len(action.steps)
        if self._action_steps > MAX_ACTION_STEPS:
            reason = f"the composite actions of the job have more than {MAX_ACTION_STEPS} steps"
            self.context.mark_unknown(ACTIONS, reason, step.at, "Divide the job into several jobs.")
            set_unknown_outputs(step, lookup, self.context)
            return
        call = ActionCall(step.inputs, action.inputs, lookup, self.files.add_action(action), action.origin)
        step_name = step.id or f"line {step.at.line}"
        inner = replace(lookup, call=call, step_prefix=f"{lookup.step_prefix}{step_name}/")

        was_optional, outer_first_probe = self._in_optional_action, self._first_probe
        self._in_optional_action |= can_be_skipped(step, lookup)
        self._first_probe = len(self.context.actions.probes)
        self._run_steps(action.steps, inner, level + 1)
        self._in_optional_action, self._first_probe = was_optional, outer_first_probe
        set_composite_outputs(step, action, lookup, inner, self.context)

    def _note_possible_scanner(self, uses: Text) -> None:
        """Keep the first unknown action or container that seems to be a scanner."""
        if self.unread_scan is None and other_actions.suggests_scan(uses.text.partition("@")[0]):
            self.unread_scan = uses

    def _add_image(self, image: JobImage) -> None:
        if image not in self.images:
            self.images.append(image)


def _sort_by_finish(steps: tuple[Step, ...]) -> list[Step]:
    """Return the steps in the order in which they are finished.

    A step in the background is finished when a later step waits for it, or at the end of the job. Only then does its
    failure fail the job.
    """
    times = []
    for index, step in enumerate(steps):
        if step.in_background:
            position = len(steps) if step.awaited_by is None else step.awaited_by
            times.append(_FinishTime(position, is_foreground=False))
        else:
            times.append(_FinishTime(index, is_foreground=True))
    return [steps[index] for index in sorted(range(len(steps)), key=times.__getitem__)]


def _add_step_variables(step: Step, lookup: Lookup, written: Mapping[str, object]) -> Lookup:
    """Return a lookup with the `env` of a step. The variables `written` to GITHUB_ENV replace those of the outer `env`."""
    outer = lookup.env
    if written:
        outer = tuple({name: text for name, text in layer.items() if name not in written} for layer in outer)
    return replace(lookup, env=(step.env, *outer))


def _count(actions: Actions) -> _Counts:
    return _Counts(
        by_kind=count_actions(actions),
        touches=len(actions.touches),
        probes=len(actions.probes),
        logins=len(actions.logins),
        dispatches=len(actions.dispatches),
        unknown_effects=len(actions.unknown_effects),
        declared_effects=len(actions.declared_effects),
        called_scripts=len(actions.called_scripts),
        local_changes=len(actions.local_changes),
        verifications=len(actions.fetched.verifications),
    )


def _has_supporting_effects(actions: Actions, before: _Counts) -> bool:
    """Return whether the last step logs in, publishes an image or tests a service."""
    return (
        len(actions.logins) != before.logins
        or len(actions.publishes) != before.by_kind["publishes"]
        or len(actions.probes) != before.probes
    )


def _explain_ignored_failure(step: Step, lookup: Lookup, later_steps: list[Step]) -> str:
    """Return why a failure of the step does not fail the job, "" if it does."""
    if step.is_canceled:
        return "a `cancel` step can stop it before it has finished"
    may_continue = step.continue_on_error is not None and lookup.value_of(step.continue_on_error).can_be(True)
    if may_continue and not is_failure_raised(step, later_steps, lookup):
        return "the step has `continue-on-error`"
    return ""


def _is_optional(step: Step, lookup: Lookup, why: str) -> bool:
    """Return whether the job can continue although a step has failed or was skipped."""
    return bool(why) or can_be_skipped(step, lookup)


def _changes_commit(step: Step) -> bool:
    """Return whether the script of a step can switch the workspace to another commit."""
    return step.run is not None and "git " in step.run.text and _CHANGES_COMMIT.search(step.run.text) is not None


def _mark_tested(actions: Actions, before: _Counts) -> None:
    """Mark the Git tags and images of the last step as tested."""
    first_tag, first_image = before.by_kind["tag_creations"], before.by_kind["publishes"]
    actions.tag_creations[first_tag:] = [replace(tag, tested=True) for tag in actions.tag_creations[first_tag:]]
    actions.publishes[first_image:] = [replace(image, tested=True) for image in actions.publishes[first_image:]]
