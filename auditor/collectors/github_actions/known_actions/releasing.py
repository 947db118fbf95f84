"""Actions that create Git tags and releases."""

import re
from typing import Literal

from auditor.analysis.steps.effects import uploading
from auditor.analysis.tools.hooks import git
from auditor.analysis.tools.loading import list_words
from auditor.analysis.vocabulary.purposes import find_action_tool
from auditor.collectors.github_actions.known_actions.running import record_scripts
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.model.facts.actions import Trace

_PUBLISHES = re.compile(r"changeset|publish|release")
_STORE = re.compile(
    r"(?:publish-)?(?:(?:browser|chrome|edge|firefox|vscode)-(?:add-?ons?|extension|web-?store)|bpp|google-play"
    r"|testflight(?:-build)?)(?:-publish)?"
)
_ONLY_TAGS = re.compile(r"(?:\w+ ){0,2}changeset (?:git-)?tag")
_VERSION_OUTPUTS = list_words("semantic-release", "version_outputs")


def create_release(step: ActionStep) -> None:
    """Record a release on GitHub. If its tag does not exist, GitHub creates it at the target, by default the latest
    commit of the default branch."""
    target = step.first_value("target_commitish", "commit", "commitish")
    git.record_creation(step.context, step.at, step.tool, "release", git.normalize_revision(target) if target else None)


def release_from_commits(step: ActionStep, kind: Literal["tag", "release"] = "release") -> None:
    """Record a release whose version the action determines from the commits."""
    git.record_creation(step.context, step.at, step.tool, kind, git.normalize_revision(step.value("commit_sha")))
    for output in _VERSION_OUTPUTS:
        step.outputs[output] = Trace(kind="tag", text=f"${{{output}}}")


def tag_from_commits(step: ActionStep) -> None:
    """Record a tag whose version the action determines from the commits."""
    release_from_commits(step, "tag")


def run_semantic_release(step: ActionStep) -> None:
    """Record the release of semantic-release, and its package."""
    release_from_commits(step)
    uploading.record_release_upload(step.tool, step.at, step.context)


def run_changesets(step: ActionStep) -> None:
    """Record `changesets/action`. Without a script that publishes, it only creates a pull request."""
    if step.value("publish-script"):
        publish_packages(step)


def publish_packages(step: ActionStep) -> None:
    """Record the packages and releases of Changesets. An unknown command such as `npm run release` publishes them."""
    actions, script = step.context.actions, step.value("publish-script")
    upload_count, unknown_count = len(actions.uploads), len(actions.unknown_effects)
    record_scripts(step, "publish-script")
    added = actions.unknown_effects[unknown_count:]
    actions.unknown_effects[unknown_count:] = [effect for effect in added if not _PUBLISHES.search(effect.command)]
    if len(actions.uploads) == upload_count and not _ONLY_TAGS.fullmatch(script):
        uploading.record_upload(step.context, "package", step.tool, "", step.input_location("publish-script"))
    if step.may_be_enabled("create-github-releases", default=True):
        git.record_creation(step.context, step.at, step.tool, "release", "")
    elif step.may_be_enabled("push-git-tags", default=(step.version or 2) >= 2):
        git.record_creation(step.context, step.at, step.tool, "tag", "")


def release_charts(step: ActionStep) -> None:
    """Record `helm/chart-releaser-action`, which creates a release with a tag for each chart with a new version."""
    uploading.record_upload(step.context, "chart", step.tool, "", step.at)
    if not step.is_enabled("skip_upload"):
        git.record_creation(step.context, step.at, step.tool, "release", "")


def publish_to_named_store(step: ActionStep) -> bool:
    """Record an unknown action that is named only after a store for apps or extensions. Return False for other actions."""
    is_named = _STORE.fullmatch(find_action_tool(step.name)) is not None and bool(step.secrets_in(*step.inputs))
    if is_named:
        uploading.record_upload(step.context, "package", step.tool, "", step.at)
    return is_named
