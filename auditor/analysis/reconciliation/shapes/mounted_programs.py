"""Find the first-party containers that start a program from a volume, which the digest of their image does not cover."""

import posixpath
import re
from collections.abc import Callable, Iterator
from fnmatch import fnmatchcase

from auditor.analysis.kubernetes.container_migrations import evaluate_in_image, read_script
from auditor.analysis.kubernetes.pods import list_containers
from auditor.analysis.reconciliation.shapes.known_shapes import DIGESTS
from auditor.analysis.reconciliation.texts import walk
from auditor.readers.text.yaml import Node

_FOLDERS, _INTERPRETERS = DIGESTS.words("program_folders"), DIGESTS.words("interpreters")


def list_mounted_programs(root: Node, is_own: Callable[[str], bool]) -> Iterator[tuple[str, Node]]:
    """Yield the first program of each container that is on a volume other than a ConfigMap, with the container."""
    for _, _, container in list_containers(root.text_at("kind"), root):
        mounts = {each.text_at("mountPath").rstrip("/") + "/": each for each in container.children("volumeMounts")}
        if not (mounts and container.get("command") and is_own(container.text_at("image"))):
            continue
        config_maps = {node.text_at("name") for key, node in walk(root) if key == "volumes" and node.get("configMap")}
        for path in _list_programs(container):
            innermost = max(filter(f"{path}/".startswith, mounts), key=len, default="")
            if innermost and mounts[innermost].text_at("name") not in config_maps:
                yield path, container
                break


def _list_programs(container: Node) -> Iterator[str]:
    """Yield the paths that the programs of a container, and the scripts of its interpreters, can have."""
    written = [*container.texts_at("command"), *container.texts_at("args")]
    commands = [written, *(each.words for each in evaluate_in_image(read_script(container))[0])]
    start = container.text_at("workingDir")
    for program, *arguments in filter(None, commands):
        for folder in [start] if "/" in program else sorted(_FOLDERS):
            yield posixpath.normpath(posixpath.join(folder, program))
        script = next((word for word in arguments if not word.startswith("-")), "")
        is_interpreter = any(fnmatchcase(posixpath.basename(program), glob) for glob in _INTERPRETERS)
        if is_interpreter and re.fullmatch(r"[\w-]*[./]\S*", script):  # a file, and not code in the argument
            yield posixpath.normpath(posixpath.join(start, script))
