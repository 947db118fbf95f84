"""Find the objects that can change other workloads, and the routes that can bypass the weights of a rollout."""

import re
from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase

from auditor.analysis.kubernetes.container_migrations import evaluate_in_image, read_script
from auditor.analysis.kubernetes.pods import list_containers
from auditor.analysis.reconciliation.shapes.known_shapes import DIGESTS, ROLLOUTS
from auditor.analysis.reconciliation.texts import walk
from auditor.readers.text.yaml import Node

_CLIENTS, _COMMANDS = DIGESTS.words("cluster_clients"), "|".join(sorted(DIGESTS.words("client_commands")))
_HARMLESS_OBJECTS, _HARMLESS_KEYS = DIGESTS.words("harmless_objects"), DIGESTS.words("harmless_keys")
_WORKLOADS = DIGESTS.words("workload_kinds")
_STARTING = DIGESTS.words("starting_commands")
_ROUTES = ROLLOUTS.words("routes")
_OPTION = re.compile(r"(?:-n|--namespace|--context|--kubeconfig) \S+ ?|(?<!\S)-\S+ ?")


def list_client_commands(root: Node) -> Iterator[tuple[str, str, Node]]:
    """Yield the program, the script and the container of each unlisted command that can change a cluster."""
    for _, _, container in list_containers(root.text_at("kind"), root):
        written = [container.text_at("image"), *container.texts_at("command"), *container.texts_at("args")]
        if _CLIENTS.isdisjoint(re.findall(r"[\w-]+", " ".join(written))):
            continue  # this is much faster than the evaluation of its script
        script = read_script(container, _CLIENTS.__contains__)
        for command in (each for each in evaluate_in_image(script)[0] if each.name in _CLIENTS):
            if not re.match(rf"(?:{_COMMANDS})(?![\w-])|$", _OPTION.sub("", " ".join(command.words[1:]))):
                yield command.name, script, container


def only_manages_objects(words: Sequence[str]) -> bool:
    """Return whether a command is a cluster client with a literal subcommand that starts no program in a container."""
    is_literal = "$" not in _OPTION.sub("", " ".join(words[1:])).partition(" ")[0]
    return words[0].rpartition("/")[2] in _CLIENTS and is_literal and _STARTING.isdisjoint(words)


def may_change_workload(kind: str, root: Node) -> bool:
    """Return whether an object of an unlisted kind names a workload or selects its Pods, and has an unlisted key."""
    if any(fnmatchcase(kind, glob) for glob in _HARMLESS_OBJECTS) or dict(root.pairs("spec")).keys() <= _HARMLESS_KEYS:
        return False
    selects = root.get("spec", "selector") is not None and root.get("spec", "template") is None
    return selects or any(node.text_at("kind") in _WORKLOADS for _, node in list(walk(root))[1:])


def list_backends(kind: str, root: Node) -> Iterator[tuple[str, Node]]:
    """Yield the names that can be Services in a route."""
    for key, node in walk(root) if any(fnmatchcase(kind, glob) for glob in _ROUTES) else ():
        if key in {"host", "name", "service", "serviceName"} and (name := re.match(r"[\w-]+", node.text)):
            yield name[0], node
