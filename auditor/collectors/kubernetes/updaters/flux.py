"""The image automation of Flux. It commits the version that an ImagePolicy selects to each line with its marker."""

import re
from collections.abc import Iterator
from pathlib import PurePosixPath
from posixpath import normpath

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import is_open
from auditor.collectors.kubernetes.updaters.update import Objects, Update, Updater, describe_missing

_GROUP = "image.toolkit.fluxcd.io"
_EFFECT = "commit new versions to the deployed branch"
_MARKER = re.compile(rb"""\$imagepolicy["']:[ \t]*["']([\w.-]+):([\w.-]+)(?::(\w+))?""")
"""Matches the namespace and name of the policy, and the part of the image reference if not the whole is set."""


def _read(obj: Object, objects: Objects) -> Iterator[Update]:
    """Yield the image of an ImagePolicy for each automation that pushes its versions to a deployed branch."""
    if not obj.is_a(_GROUP, "ImagePolicy"):
        return
    sets_digest = obj.node.text_at("spec", "digestReflectionPolicy") in {"Always", "IfNotPresent"}
    reference = obj.node.get("spec", "imageRepositoryRef")
    repositories = objects.flux.find("ImageRepository", reference, obj)
    automations = (each for each in _list_automations(obj.namespace, objects) if _uses(each, obj, objects))
    for commit in dict.fromkeys(replace(_describe_commit(each, objects), at=obj.at()) for each in automations):
        update = replace(commit, sets_digest=sets_digest, marker=f"{obj.namespace}:{obj.name}")
        yield from (replace(update, image=each.node.text_at("spec", "image")) for each in repositories)
        if reference is not None and not repositories:
            name = f"{reference.text_at('namespace') or obj.namespace}:{reference.text_at('name')}".lstrip(":")
            yield replace(update, doubt=describe_missing("Flux", "ImageRepository", name, _EFFECT))


def _read_file(text: bytes, objects: Objects) -> Iterator[Update]:
    """Yield a doubt for each marker whose ImagePolicy was not read."""
    for namespace, name in dict.fromkeys((each[1].decode(), each[2].decode()) for each in _MARKER.finditer(text)):
        if not objects.find(_GROUP, "ImagePolicy", name, namespace):
            doubt = describe_missing("Flux", "ImagePolicy", f"{namespace}:{name}", _EFFECT)
            for automation in _list_automations(namespace, objects):
                yield replace(_describe_commit(automation, objects), marker=f"{namespace}:{name}", doubt=doubt)


def _read_markers(update: Update, path: str, text: bytes) -> Update | None:
    """Return an update as the markers of a file apply it. The marker `:tag` writes no digest, whatever the policy has."""
    namespace, _, name = update.marker.partition(":")
    markers = [
        each for each in _MARKER.findall(text) if each[1].decode() == name and namespace in {"", each[0].decode()}
    ]
    if not markers or not PurePosixPath(path).is_relative_to(update.folder):
        return None
    parts = {part for _, _, part in markers}
    if not update.sets_digest or b"tag" not in parts or parts & {b"", b"digest"}:
        return update
    marker = f'# {{"$imagepolicy": "{markers[0][0].decode()}:{name}:digest"}}'
    fix = f"In `{path}`, end the line of the digest with `{marker}`. The marker `:tag` writes only the tag."
    return replace(update, sets_digest=False, fix=fix)


def _list_automations(namespace: str, objects: Objects) -> list[Object]:
    """Return the automations of all clusters that may push the versions of a namespace's policies to a deployed branch.
    A kustomization that was not read can set the namespace of an object without one."""
    return [
        obj
        for obj in objects.list_all(_GROUP, "ImageUpdateAutomation")
        if obj.namespace == namespace or not (obj.namespace and namespace)
        if obj.node.text_at("spec", "suspend") != "true"
        if obj.other_environment or _changes_deployed_branch(obj, objects)
    ]


def _uses(automation: Object, policy: Object, objects: Objects) -> bool:
    """Return whether the cluster of an automation has a policy. Other environments can share those of production."""
    if automation.other_environment == policy.other_environment:
        return True
    return automation.other_environment and not any(
        each.other_environment and (each.namespace, each.name) == (policy.namespace, policy.name)
        for each in objects.list_all(_GROUP, "ImagePolicy")
    )


def _describe_commit(automation: Object, objects: Objects) -> Update:
    """Return where an automation commits. The source of another cluster need not be the one that production follows."""
    folder = normpath(automation.node.text_at("spec", "update", "path").lstrip("/"))
    update = Update(at=automation.at(), commits=True, folder="" if is_open(folder) else folder)
    if not automation.other_environment:
        return update
    source = next(iter(objects.flux.find_sources(automation)), automation)
    branch = _find_pushed_branch(automation) or source.node.text_at("spec", "ref", "branch")
    return replace(update, repository=source.node.text_at("spec", "url"), branch="" if is_open(branch) else branch)


# upstream: fluxcd/image-automation-controller api/v1beta2/git.go, since 0.38
def _find_pushed_branch(automation: Object) -> str:
    """Return the branch that gets the commits, "" for that of the source."""
    node = automation.node
    return node.text_at("spec", "git", "push", "branch") or node.text_at("spec", "git", "checkout", "ref", "branch")


def _changes_deployed_branch(automation: Object, objects: Objects) -> bool:
    checked_out = automation.node.text_at("spec", "git", "checkout", "ref", "branch")
    pushed = _find_pushed_branch(automation)
    deployed = {source.node.text_at("spec", "ref", "branch") for source in objects.flux.find_sources(automation)} - {""}
    return not pushed or pushed in (deployed or {checked_out or "main"})


UPDATER = Updater(
    name="Flux",
    group=_GROUP,
    kinds=("ImageUpdateAutomation",),
    fix=(
        "Set `digestReflectionPolicy: IfNotPresent` in the ImagePolicy. "
        'If the digest has a line of its own, end it with `# {"$imagepolicy": "NAMESPACE:POLICY:digest"}`. '
        "To review each update, also set `git.push.branch` of the ImageUpdateAutomation to another branch."
    ),
    read=_read,
    acts_from_anywhere=True,
    read_markers=_read_markers,
    read_file=_read_file,
)
