"""List the commands and settings of an object's containers that may change the schema of a service's database."""

import os
import posixpath
import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.kinds import JOBS
from auditor.analysis.kubernetes.container_migrations import read_script
from auditor.analysis.kubernetes.hooks import is_skipped
from auditor.analysis.reconciliation.exemptions import hash_content
from auditor.analysis.reconciliation.settings import list_in_variables
from auditor.analysis.reconciliation.shapes.cluster_changes import only_manages_objects
from auditor.analysis.reconciliation.shapes.migrations import is_harmless, list_schema_commands
from auditor.analysis.reconciliation.texts import walk
from auditor.evidence.context import CollectContext
from auditor.model.facts.reconciliation import Unaccounted
from auditor.model.place import At
from auditor.readers.text.images import split
from auditor.readers.text.yaml import Node

if TYPE_CHECKING:
    from auditor.analysis.reconciliation.commands import Step

_INLINE, _MOUNTED = At(source="", line=0), At(source="", line=1)


class Surroundings(Struct, frozen=True):
    """What the containers in the production namespaces or in a chart share."""

    context: CollectContext
    is_own: Callable[[str], bool]
    config_maps: Mapping[str, list[tuple[str, str]]]
    """Name -> the keys and values of each ConfigMap with this name."""
    secrets: frozenset[str]
    """The Secrets from which first-party containers can get the credential of a database."""


def read_surroundings(
    objects: Sequence[tuple[str, str, Node]], is_own: Callable[[str], bool], context: CollectContext
) -> Surroundings:
    """Return the surroundings of objects, which are given with their kinds and names."""
    config_maps, secrets = dict[str, list[tuple[str, str]]](), set[str]()
    for kind, name, node in objects:
        if kind == "ConfigMap":
            config_maps.setdefault(name, []).extend((key, value.text) for key, value in node.pairs("data"))
        elif node.get("spec", "template") or node.get("spec", "jobTemplate"):
            own = (each for _, each, _ in _list_containers(node) if is_own(each.text_at("image")))
            secrets.update(*map(_list_secrets, own))
    return Surroundings(context, is_own, config_maps, frozenset(secrets))


def list_container_items(
    node: Node, namespace: str, locate: Callable[[Node], At], around: Surroundings
) -> Iterator[Unaccounted]:
    """Yield an item for each command line and setting that needs a result. Third-party software counts only beside a
    first-party image, or in a Job that gets the same credential."""
    kind, name = node.text_at("kind"), node.text_at("metadata", "name") or node.text_at("metadata", "generateName")
    containers = list(_list_containers(node))
    has_own_image = any(around.is_own(each.text_at("image")) for _, each, _ in containers)
    for key, container, pod in containers if has_own_image or kind in JOBS else ():
        image = container.text_at("image")
        has_access = around.is_own(image) or not around.secrets.isdisjoint(_list_secrets(container))
        if not (has_access or has_own_image):
            continue
        item = Unaccounted(at=locate(container), rule="migration", kind=kind, name=name, namespace=namespace)
        mounts, files = _read_mounts(container, pod, around)
        is_job = kind == "Job" and not is_skipped(node, None)
        is_step = not container.get("restartPolicy") if key == "initContainers" else is_job
        hooks = filter(None, (hook.get("exec") for _, hook in container.pairs("lifecycle")))
        for part in (container, *hooks):
            words, is_hook = [*part.children("command"), *part.children("args")], part is not container
            named = list(list_schema_commands(" ".join(word.text for word in words)))
            if not (named or (has_access and (words or is_step))):
                continue
            program = split(image)[0].rpartition("/")[2]
            # Without `command`, the image of a listed program starts this program.
            is_listed = not around.is_own(image) and (is_harmless([program]) or only_manages_objects([program]))
            script = read_script(part, program.__eq__ if is_listed else None)
            script = script or shlex.join([program, *part.texts_at("args")])
            is_application = not (is_step or is_hook) or not has_access
            migrates, unknown = _evaluate(script, mounts, files, around.context, is_application=is_application)
            if migrates or unknown:
                # Confirmations cover the named commands as they are written.
                added = [each.text for each in unknown if not (named and any(list_schema_commands(each.text)))]
                yield replace(
                    item,
                    at=locate(words[0] if words else container),
                    text=container.text_at("name"),
                    known=hash_content("\n".join([*named, *added])),
                    is_hook=is_hook,
                    command=unknown[0].outline if unknown else "",
                    is_unparsed=any(each.is_unparsed for each in unknown),
                    images=[] if named or migrates or not around.is_own(image) else [split(image)[0]],
                )
        for each in list_in_variables([*_list_variables(container, around), *files.items()], item):
            yield replace(each, images=[split(image)[0]]) if each.selects else each


def _evaluate(
    script: str, mounts: tuple[str, ...], files: Mapping[str, str], context: CollectContext, *, is_application: bool
) -> tuple[bool, list[Step]]:
    """Return whether a script runs a migration tool, and each command that no control reads."""
    from auditor.analysis.reconciliation.commands import Start, list_steps
    from auditor.analysis.steps.files.workspace import Workspace
    from auditor.readers.shell.state import Script

    def find_script(path: str) -> Script | None:
        text = files.get(posixpath.basename(path), "") if path.startswith(mounts) else ""
        is_shell = "sh" in text.partition("\n")[0] if text.startswith("#!") else bool(text)
        return Script(text, lambda _: _MOUNTED) if is_shell else None

    start = Start(Script(script, lambda _: _INLINE), find_script, is_application, mounts=mounts, files=files)
    steps = list(list_steps(start, Workspace((Path(os.devnull),), context)))  # the files of the image are not read
    unknown = [each for each in steps if each.effect == "unknown" or each.at == _MOUNTED]
    return len(unknown) < len(steps), unknown


def _list_containers(root: Node) -> Iterator[tuple[str, Node, Node]]:
    """Yield everything that has an image, with its key and the mapping that contains it."""
    for _, parent in walk(root):
        for key, value in parent.pairs():
            yield from ((key, each, parent) for each in value.items or [value] if each.text_at("image"))


def _list_secrets(container: Node) -> set[str]:
    """Return the Secrets from which a container can get the credential of a database."""
    names = {each.text_at("secretRef", "name") for each in container.children("envFrom")}
    for variable in (each for each in container.children("env") if each.get("valueFrom", "secretKeyRef")):
        from auditor.analysis.vocabulary.secrets import names_database_login

        if names_database_login(variable.text_at("name")):
            names.add(variable.text_at("valueFrom", "secretKeyRef", "name"))
    return names - {""}


def _list_variables(container: Node, around: Surroundings) -> Iterator[tuple[str, str]]:
    """Yield the variables of a container, and its arguments without a name. The value from a Secret is empty."""
    own = {each.text_at("name"): each for each in container.children("env")}
    for source in container.children("envFrom"):
        found = around.config_maps.get(source.text_at("configMapRef", "name"), ())
        yield from ((name, value) for key, value in found if (name := source.text_at("prefix") + key) not in own)
    for variable, each in own.items():
        data = dict(around.config_maps.get(each.text_at("valueFrom", "configMapKeyRef", "name"), ()))
        yield variable, each.text_at("value") or data.get(each.text_at("valueFrom", "configMapKeyRef", "key"), "")
    yield "", " ".join([*container.texts_at("command"), *container.texts_at("args")])


def _read_mounts(container: Node, pod: Node, around: Surroundings) -> tuple[tuple[str, ...], dict[str, str]]:
    """Return the paths at which a container mounts ConfigMaps and Secrets, and the files of the ConfigMaps."""
    volumes = {each.text_at("name"): each for each in pod.children("volumes")}
    paths, files = list[str](), dict[str, str]()
    for mount in container.children("volumeMounts"):
        volume = volumes.get(mount.text_at("name"))
        if volume is not None and any(map(volume.get, ("configMap", "projected", "secret"))):
            paths.append(mount.text_at("mountPath"))
            files.update(around.config_maps.get(volume.text_at("configMap", "name"), ()))
    return tuple(filter(None, paths)), files
