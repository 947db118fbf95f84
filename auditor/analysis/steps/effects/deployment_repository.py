"""Record the commits and pull requests with which a job changes manifests that Argo CD or Flux deploys."""

import re
from collections.abc import Iterable, Mapping
from typing import Literal

from msgspec.structs import replace

from auditor.analysis.steps.context import Checkout, Edit, JobContext, remove_marks
from auditor.analysis.steps.files.manifest_edits import workspace_path
from auditor.analysis.steps.images.tags import list_tag_values
from auditor.analysis.steps.outlines import BRANCH_PUSH
from auditor.analysis.vocabulary.purposes import stages_of_name, stages_of_title
from auditor.analysis.vocabulary.stages import (
    DEVELOPMENT_WORDS,
    PRODUCTION_WORDS,
    mentions_production,
    names_other_environment,
    names_production,
    names_stage,
)
from auditor.model.facts.actions import Commit, ImageSetting, Merge, Touch
from auditor.model.ids import local_name, repository_of
from auditor.model.place import At
from auditor.readers.text.located import Text
from auditor.readers.text.references import is_reference, list_references, mask_references

_DEPLOYED = re.compile(r"gitops|deploy|infra|manifest|chart|flux|argo|k8s|kube|cluster", re.IGNORECASE)
_URL = re.compile(r"(?:[a-z+]+://[^/]*/|[^/]*@[^/]*:|[\w-]+\.[\w.-]+/(?=.*/))(?:scm/)?")
_WORD = re.compile(r"[A-Za-z][\w-]{2,60}")
_OWN = ("${{ github.repository }}", "${GITHUB_REPOSITORY}", "$GITHUB_REPOSITORY", "{owner}/{repo}", ":owner/:repo")
_OWNERS = ("${{ github.repository_owner }}", "${GITHUB_REPOSITORY_OWNER}", "{owner}")
_OWN_REFS = (
    "HEAD",
    "${{ github.ref }}",
    "${{ github.ref_name }}",
    "${GITHUB_REF}",
    "${GITHUB_REF_NAME}",
    "${CI_BRANCH}",
)
_HOSTED_BRANCHES = PRODUCTION_WORDS | {"deploy", "gh-pages", "release", "stable"}
_CHANGES_BRANCH = re.compile(r"forward|merge|push")
_BRANCH_INPUT = re.compile(r"branch|(?:base|destination|into|target|to)(?:[-_]?(?:branch|ref))?")
_USUAL_BRANCHES = frozenset({"", "main", "master"})
_MAY_BE_DEFAULT = DEVELOPMENT_WORDS
"""Branches that are named like a stage, but can contain the folders of all stages."""
_MAX_STAGE_NAMES = 32
_UNNAMED_CLONE = "unnamed clone"


def repository_name(written: str, context: JobContext) -> str:
    """Return OWNER/NAME for the name or URL of a repository, without credentials. Return "" for the job's repository."""
    own = repository_of(context.identity)
    url = _URL.match(mask_references(written))
    name = written[url.end() if url is not None else 0 :].removeprefix("${{ github.server_url }}/")
    name = name.rpartition("@")[2].strip("/").removesuffix(".git")
    for owner in _OWNERS if name not in _OWN else ():
        name = name.replace(owner, own.partition("/")[0])
    return "" if name in _OWN or name.lower() == own.lower() else remove_marks(name)[:200]


def may_be_deployed(repository: str) -> bool:
    """Return whether the name of a repository is unknown, or suggests that it contains manifests."""
    return not repository or "$" in repository or bool(_DEPLOYED.search(repository)) or mentions_production(repository)


def branch_name(ref: str) -> str:
    """Return the name of a branch, "" for the branch of the run."""
    return "" if ref in _OWN_REFS else remove_marks(ref).removeprefix("refs/heads/")[:200]


def record_checkout(
    context: JobContext, folder: str, repository: str, ref: str, credentials: Iterable[str] = ()
) -> None:
    """Record that a folder contains a repository. `repository`: as `repository_name` returns it."""
    branch, path = branch_name(ref), workspace_path(folder, context)
    context.actions.checkouts[path] = Checkout(path, repository, branch, branch, tuple(credentials))


def note_unnamed_clone(context: JobContext, folder: str) -> None:
    """Remember a clone whose folder is named after a variable, as in `git clone "$URL"`."""
    context.actions.current[_UNNAMED_CLONE] = workspace_path(folder, context)


def locate_clone(context: JobContext, folder: str) -> None:
    """Move an unnamed clone to the folder in which Git runs, if no checkout or repository contains this folder."""
    checkouts, clone = context.actions.checkouts, context.actions.current.get(_UNNAMED_CLONE, "")
    if clone not in checkouts:
        return
    path, parent = workspace_path(folder, context), clone[: clone.rfind("/") + 1]
    name = path.removeprefix(parent).partition("/")[0]
    is_outside = path.startswith(parent) and _checkout_at(context, path).folder == "."
    if is_outside and name not in {".", ".."} and context.workspace.path(parent + name) is None:
        checkouts[parent + name] = checkouts.pop(clone)._replace(folder=parent + name)


def find_checkout(context: JobContext, folder: str = ".") -> Checkout:
    """Return the innermost checkout that contains a folder."""
    return _checkout_at(context, workspace_path(folder, context))


def _checkout_at(context: JobContext, path: str) -> Checkout:
    checkouts = context.actions.checkouts
    containing = [folder for folder in checkouts if f"{path}/".startswith(f"{folder}/")]
    return checkouts[max(containing, key=len)] if containing else checkouts.get(".", Checkout("."))


def record_push(
    context: JobContext, at: At, checkout: Checkout, *, is_certain: bool = True, has_edits: bool = True
) -> None:
    """Record a push of the current branch of a checkout. It deploys the images that the job wrote there.

    `is_certain`: whether the folder of the command is known to belong to this checkout. `has_edits`: whether the pushed
    commit can contain the edits of the job.
    """
    edits = _edits_in(checkout, context) if has_edits else []
    if has_edits and not is_certain and (edited := _find_edited_checkout(edits, context)):
        checkout, edits = edited, edits or _edits_in(edited, context)
    if checkout.repository or not is_certain or any(edit.images for edit in edits):
        is_foreign = bool(checkout.repository) or not is_certain
        for branch in expand_stages(checkout.branch, context) if is_reference(checkout.branch) else [checkout.branch]:
            is_new = checkout.branch != checkout.base and branch not in _USUAL_BRANCHES
            commit = Commit(repository=checkout.repository, branch=branch, way="push", new_branch=is_new)
            _record_commit(context, at, commit, checkout, edits, is_foreign=is_foreign)
    else:
        for branch in expand_stages(checkout.branch, context):
            _record_hosted_branch(context, at, branch)


def note_branch_action(action: str, inputs: Mapping[str, Text], at: At, context: JobContext) -> None:
    """Record the branch that an unknown action changes, if it is named after a merge or push."""
    for name, value in inputs.items() if _CHANGES_BRANCH.search(action.partition("/")[2]) else ():
        if _BRANCH_INPUT.fullmatch(name):
            _record_hosted_branch(context, at, branch_name(value.text))


def _record_hosted_branch(context: JobContext, at: At, branch: str) -> None:
    if branch in _HOSTED_BRANCHES:
        record_branch_push(context, at, branch)


def record_branch_push(context: JobContext, at: At, branch: str) -> None:
    """Record the push of a branch of the job's repository as a possible deployment."""
    context.add_unknown_effect(f"a hosting platform may deploy the pushed branch `{branch}`", at, BRANCH_PUSH + branch)


def record_file_update(context: JobContext, at: At, repository: str, path: str, branch: str) -> None:
    """Record a commit of one file in another repository through GitHub's API."""
    commit = Commit(repository=repository, branch=branch, way="push", new_branch=branch not in _USUAL_BRANCHES)
    edits = [Edit(each, ()) for each in expand_stages(path, context)]
    _record_commit(context, at, commit, Checkout("."), edits, is_foreign=True)


def record_pull_request(context: JobContext, at: At, checkout: Checkout, tool: str, *, base: str, head: str) -> None:
    """Record a pull request into the branch `base`, "" for the default branch. It replaces the push of its branch."""
    edits = _edits_in(checkout, context)
    pushes = [
        touch
        for touch in context.actions.touches
        for commit in touch.commits
        if commit.new_branch and commit.repository == checkout.repository and commit.branch != base
        if not head or commit.branch in {head, *expand_stages(head, context)}
    ]
    for touch in pushes:  # the job may have opened several pull requests
        context.actions.touches.remove(touch)
    files = {file for touch in pushes for commit in touch.commits for file in commit.files}
    edits = [edit for edit in edits if edit.path in files] or edits
    may_deploy = _DEPLOYED.search(checkout.repository) or mentions_production(checkout.repository)
    may_deploy = may_deploy or any(_environment(edit.path) for edit in edits)
    if any(edit.images for edit in edits) or (checkout.repository and may_deploy):
        commit = Commit(repository=checkout.repository, branch=branch_name(base), way="pull request")
        _record_commit(context, at, commit, checkout, edits, is_foreign=bool(checkout.repository))
    elif checkout.repository:
        message = f"{checkout.repository[:100]} changes, after the pull request of `{tool}` is merged"
        context.add_unknown_effect(message, at, checkout.repository[:100])


def record_merge_request(context: JobContext, checkout: Checkout, base: str, head: str) -> bool:
    """Turn the push of the branch `head` to another repository into a merge request on GitLab. Return False if there is
    no such push, or if the branch itself may be deployed."""
    head, touches, is_found = branch_name(head) or checkout.branch, context.actions.touches, False
    if "$" not in head and (_environment(head) or head in _HOSTED_BRANCHES):
        return False
    for index, touch in enumerate(touches):
        for commit in touch.commits:
            if commit.repository and commit.new_branch and commit.branch == head:
                request = replace(
                    commit, branch=branch_name(base), way="pull request", new_branch=False, on_gitlab=True
                )
                touches[index], is_found = replace(touch, commits=[request]), True
    return is_found


def record_merge(context: JobContext, at: At, how: Literal["approval", "bypass"], repository: str = "") -> None:
    """Record that the job approves a pull request, or merges it without waiting for approvals."""
    merge = Merge(how=how, repository=repository, at=at)
    if merge not in context.actions.merges:
        context.actions.merges.append(merge)


def _find_edited_checkout(own_edits: list[Edit], context: JobContext) -> Checkout | None:
    """Return the only other repository of a job, if it has not been pushed yet and only it can contain the edits."""
    others = [each for each in context.actions.checkouts.values() if each.repository]
    pushed = {commit.repository for touch in context.actions.touches for commit in touch.commits}
    if len(others) != 1 or others[0].repository in pushed or not all(each.path.startswith("$") for each in own_edits):
        return None
    return others[0] if own_edits or _edits_in(others[0], context) else None


def _edits_in(checkout: Checkout, context: JobContext) -> list[Edit]:
    """Return the edits in a checkout, with paths relative to it. Images without a known file belong to every checkout."""
    actions = context.actions
    edits = [
        Edit(path, edit.images)
        for edit in actions.edits
        if _checkout_at(context, edit.path).folder == checkout.folder
        for path in expand_stages(edit.path.removeprefix(f"{checkout.folder}/"), context)
    ]
    placed = {image.at for edit in actions.edits for image in edit.images}
    others = tuple(image for image in actions.image_settings if image.at not in placed and checkout.repository)
    return [*edits, Edit("", others)] if others else edits


def _has_named_stage(context: JobContext) -> bool:
    """Return whether a job has the environment of a stage, or is named after a stage other than production."""
    return bool(stages_of_name(context.environment)) or stages_of_title(local_name(context.identity)) == {"other"}


def expand_stages(name: str, context: JobContext) -> list[str]:
    """Return a path or branch for each stage that its variables, outputs and expressions can select."""
    names = [name]
    for reference in list_references(name) if "$" in name and not _has_named_stage(context) else ():
        is_of_run = reference.startswith(("${{ github.", "${{ inputs."))
        values = context.list_results(reference) if is_of_run else list_tag_values(reference, context)
        if any(map(_environment, values)) and len(names) * len(values) <= _MAX_STAGE_NAMES:
            names = [each.replace(reference, value) for each in names for value in values]
    return list(map(remove_marks, names))


def _may_edit_production(context: JobContext) -> bool:
    """Return whether an unknown command of the job names production, as `python promote.py production` does."""
    words = (word for effect in context.actions.unknown_effects for word in _WORD.findall(effect.command))
    return any(map(names_production, words))


def _record_commit(
    context: JobContext, at: At, commit: Commit, checkout: Checkout, edits: list[Edit], *, is_foreign: bool
) -> None:
    """Record one change for each environment whose files a commit contains."""
    fallback = _environment(commit.branch) or _environment(commit.repository.partition("/")[2])
    groups: dict[str, list[Edit]] = {}
    may_have_all_stages = is_foreign and commit.branch in _MAY_BE_DEFAULT and not _has_named_stage(context)
    if may_have_all_stages and (refs := context.list_results("${{ github.ref_name }}")):
        may_have_all_stages = not all(map(names_other_environment, refs))
    has_stage_folders = any(_environment(edit.path) for edit in edits if edit.images)
    for edit in edits:
        if edit.images or (is_foreign and _environment(edit.path)):
            is_open = may_have_all_stages and ("$" in edit.path or (has_stage_folders and edit.path != ""))
            groups.setdefault(_environment(edit.path) or ("" if is_open else fallback), []).append(edit)
    if is_foreign and groups and not any(map(names_production, groups)) and _may_edit_production(context):
        groups.setdefault("", [])  # a change of unknown files
    for name, members in (groups or {fallback: edits}).items():
        images: list[ImageSetting] = []
        images += (image for edit in members for image in edit.images if image not in images)
        files = sorted({edit.path for edit in members} - {""})
        is_named = name != "" or context.environment != ""
        overrides = name != "" and not names_production(context.environment)
        touch = Touch(
            verb="observe" if not (is_foreign or is_named) else "deploy" if images else "change",
            tool="git",
            namespace=None if may_have_all_stages and members and not is_named else "",
            environment=name if overrides and not names_production(name) else context.environment or name,
            cluster=name if overrides and context.environment and names_production(name) else "",
            credential=next(iter(checkout.credentials), ""),
            images=images,
            commits=[replace(commit, files=files)],
            at=at,
        )
        if touch not in context.actions.touches:
            context.actions.touches.append(touch)


def _environment(path: str) -> str:
    """Return the environment that a path or name indicates, such as `prod` for `apps/values-prod.yaml`, or ""."""
    for part in reversed(mask_references(path).split("/")):
        name = re.sub(r"\.(?:ya?ml|json)$", "", part)
        for indicates in (names_production, names_stage, names_other_environment):
            if indicates(name):
                return next((word for word in reversed(re.split(r"[._-]", name)) if indicates(word)), name)
    return ""
