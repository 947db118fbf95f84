"""List the items in one production object of any kind."""

from collections.abc import Callable, Iterable, Iterator

from msgspec.structs import replace

from auditor.analysis.reconciliation.exemptions import hash_content, is_listed, list_words
from auditor.analysis.reconciliation.shapes.signatures import list_unknown_mutations
from auditor.analysis.reconciliation.texts import hash_node, list_images, walk
from auditor.model.facts.reconciliation import Unaccounted
from auditor.model.place import At
from auditor.readers.text.images import split
from auditor.readers.text.yaml import Node

type IsOwn = Callable[[str], bool]
"""Returns whether an image is first-party."""
type Locate = Callable[[Node], At]
_ROLLOUTS = frozenset({"argoproj.io/Rollout", "flagger.app/Canary"})


def name_kind(node: Node) -> str:
    """Return `GROUP/KIND` of an object."""
    return f"{node.text_at('apiVersion').rpartition('/')[0]}/{node.text_at('kind')}"


def list_object_items(node: Node, namespace: str, locate: Locate, is_own: IsOwn) -> Iterator[Unaccounted]:
    """Yield the first-party images of an object, and the object itself if it changes workloads or a schema."""
    from auditor.analysis.reconciliation.shapes import cluster_changes, known_shapes, mounted_programs

    kind = name_kind(node)
    if is_listed("only_name_images", kind) or is_listed("deliveries", kind) or not node.text_at("apiVersion"):
        return
    name = node.text_at("metadata", "name") or node.text_at("metadata", "generateName")

    def describe(at: Node) -> Unaccounted:
        return Unaccounted(at=locate(at), rule="object", kind=node.text_at("kind"), name=name, namespace=namespace)

    is_policy = is_listed("policies", kind)
    parts = [part for key, part in walk(node) if key in list_words("mutating_keys")] if is_policy else [node]
    images = [(image, at) for part in parts for image, at in list_images(part) if is_own(image)]
    yield from (replace(describe(at), rule="image", text=image) for image, at in images)
    if is_policy:
        for field, target, at in list_unknown_mutations(node):
            yield replace(describe(at), rule="mutation", text=field, namespace=target, known=hash_node(at))
        return
    # A Job or Pod is created anew in any case, and a Rollout or Canary can take its image from another object.
    if kind in _ROLLOUTS or (images and kind.startswith("apps/")):
        for part, at, known in known_shapes.list_unlisted_settings(node):
            yield replace(describe(at), rule="setting", text=part, known=known)
    for program, script, at in cluster_changes.list_client_commands(node):
        yield replace(describe(at), rule="client", text=program, known=hash_content(script))
    for path, at in mounted_programs.list_mounted_programs(node, is_own) if images else ():
        yield replace(describe(at), rule="volume", text=at.text_at("name"), known=hash_content(path))
    for backend, at in cluster_changes.list_backends(kind, node):
        yield replace(describe(at), rule="bypass", text=backend, known=hash_node(node))
    if any(word in kind.lower() for word in ("migrat", "schema")) and not is_listed("other_schemas", kind):
        yield replace(describe(node), rule="migration", known=hash_node(node))
    elif is_listed("deploying_objects", kind) or cluster_changes.may_change_workload(kind, node):
        yield replace(describe(node), known=hash_node(node))


def identify_items(prefix: str, items: Iterable[Unaccounted]) -> Iterator[tuple[str, Unaccounted]]:
    """Yield each item once, with an ID that a new line or release does not change."""
    found: dict[str, list[Unaccounted]] = {}
    for item in items:
        subject = split(item.text)[0] if item.rule == "image" else item.text
        subject = subject.partition(" ")[0] if item.job or item.rule == "setting" else subject
        name = "/".join(filter(None, (item.rule, item.namespace, item.kind, item.name, subject)))
        same = found.setdefault(f"{prefix}unaccounted/{name.replace('#', '')}", [])
        if all((each.text, each.known, each.selectors) != (item.text, item.known, item.selectors) for each in same):
            same.append(item)
    for identity, same in found.items():
        for number, item in enumerate(sorted(same, key=lambda each: bool(each.selectors)), 1):
            yield identity if number == 1 else f"{identity}/{number}", item
