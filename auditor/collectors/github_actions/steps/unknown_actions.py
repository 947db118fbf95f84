"""Record a step of a GitHub Actions job whose action is neither known nor readable.

Such a step is an *unknown effect*: it may do anything. Its name and inputs still give *clues*. An action `acme/docker-push`
with the input `image`, for example, may push this image. `record_unknown_action` adds the unknown effect and these clues
to the context of the job, where later modules rate them.

An action is *declared* if a user describes it under `tools` in auditor.yaml. This description replaces some of the guesses.
"""

from auditor.analysis.steps.commands.checks.checks import record_named_checks
from auditor.analysis.steps.commands.checks.smoke_tests import record_unread_test
from auditor.analysis.steps.commands.migrations.indirect_migrations import record_titled_migration
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.steps.effects.deployment_repository import note_branch_action
from auditor.analysis.steps.images.implied_images import (
    find_input_images,
    has_build_inputs,
    may_push_image,
    note_possible_scan,
)
from auditor.analysis.tools.hooks.ssh.servers import note_recipe
from auditor.analysis.tools.suggestions import suggest_action
from auditor.analysis.tools.unread import note_waiting_inputs
from auditor.collectors.github_actions.calls.declared_actions import name_action
from auditor.collectors.github_actions.known_actions.similar_images import record_similar_build
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.collectors.github_actions.parsing.workflow import (
    Step,
)
from auditor.model.facts.actions import UnknownCommand
from auditor.readers.text.located import Text


def record_unknown_action(
    step: Step, uses: Text, action: ActionStep, first_check: int, *, is_declared: bool, can_export_outputs: bool
) -> None:
    """Record an unknown action, and what its name and inputs suggest.

    `first_check`: the number of checks before the step. `can_export_outputs`: its outputs can leave its list of steps.
    """
    context = action.context
    may_push = may_push_image(action.name, action.inputs, context)
    context.add_unknown_command(uses.text[:120], uses.at, "action")
    if not is_declared:
        _guess_image_effects(uses, action, may_push=may_push, can_export_outputs=can_export_outputs)

    names = [action.name.partition("/")[2], action.name.partition("/")[0]]  # the action, and then its owner
    record_unread_test(action.command(names), context, step.inputs)
    if step.name:
        record_named_checks(step.name, action.command([action.tool]), context, since=first_check)
    if not is_declared:
        _guess_migration(step, uses, action)

    note_recipe(action.name, uses.at, context)
    note_branch_action(action.name, action.inputs, uses.at, context)
    values = {name: action.value(name) for name in action.inputs}
    note_waiting_inputs(action.name, values, uses.at, context)
    if images := find_input_images(action.command([]), action.inputs, context):
        context.actions.clues.setdefault(uses.at, Clues()).images += images
    if has_build_inputs(action.inputs):
        context.actions.clues.setdefault(uses.at, Clues()).has_dockerfile = True


def suggest_description(
    step: Step, uses: Text, effects: list[UnknownCommand], context: JobContext, hint: str = ""
) -> None:
    """Give the unknown effects of an action a hint that shows how to describe the action in auditor.yaml."""
    if not effects:
        return
    suggestion = suggest_action(name_action(uses), step.inputs, step.env, context.workspace.tools)
    combined = f"{hint} {suggestion}".strip()
    context.actions.hint_types[combined] = context.actions.hint_types.get(hint, "declaration")
    for effect in effects:
        context.actions.clues.setdefault(effect.at, Clues()).hint = combined


def _guess_image_effects(uses: Text, action: ActionStep, *, may_push: bool, can_export_outputs: bool) -> None:
    """Record that an action resembles a known build action, or that it may push or scan an image."""
    # An exported output can contain the digest, so the action is then not treated like the known one.
    is_recorded_as_build = not can_export_outputs and record_similar_build(action)
    if may_push and not is_recorded_as_build:
        action.context.actions.possible_pushes.append(uses.at)
    if may_push or any(name.endswith("image") for name in action.inputs):
        note_possible_scan(uses, action.inputs, action.context)


def _guess_migration(step: Step, uses: Text, action: ActionStep) -> None:
    """Record an action as a database migration if the name of its step indicates one."""
    first_touch = len(action.context.actions.touches)
    sql_files = [value for value in map(action.value, action.inputs) if value.endswith(".sql")]
    command = action.command([action.tool, *sql_files], at=uses.at)
    record_titled_migration(step.name, [command], action.context, since=first_touch)
