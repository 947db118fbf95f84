"""ClusterImagePolicies with their defaults. Anything that the controller's own webhook rejects is a defect."""

import re

from msgspec import Struct

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import Reader, items
from auditor.collectors.kubernetes.admission.policies import AnyPolicy
from auditor.collectors.kubernetes.admission.refusals import object_defects
from auditor.collectors.kubernetes.patterns.automata import RUN, STAR, Chars, Token
from auditor.collectors.kubernetes.sigstore.refusals import FORMS, GLOB, keys_set, refusals
from auditor.model.record import Remark
from auditor.readers.text.yaml import Node

# globs with a special meaning
_ALONE = {"*": "index.docker.io/library/*", "*/*": "index.docker.io/*/*"}


class Authority(Struct, frozen=True):
    """An entry of `authorities`. An image must satisfy one of them."""

    name: str
    node: Node
    form: str
    """`key`, `keyless` or `static`, "" for an invalid authority."""
    passes: bool
    """Whether it admits every image."""
    denies: bool
    """Whether it rejects every image."""
    attestations: list[Node]


class ImagePolicy(AnyPolicy, frozen=True, eq=False):
    """A ClusterImagePolicy."""

    globs: list[str]
    """Valid image patterns."""
    authorities: list[Authority]
    warns: bool
    """Whether the policy only reports violations (`mode: warn`)."""
    match: list[Node]
    policy: Node | None
    defects: list[Remark]


def read_image_policy(obj: Object, identity: str, home: str, *, needs_authorities: bool) -> ImagePolicy:
    """Return a ClusterImagePolicy with its defects.

    `home`: namespace of the controller. `needs_authorities`: whether the controller rejects policies without
    authorities.
    """
    reader = Reader(obj.document)
    spec = obj.node.get("spec")
    policy = spec.get("policy") if spec is not None else None
    result = ImagePolicy(
        object=obj,
        id=identity,
        globs=[text for node in items(spec, "images") if GLOB.match(text := reader.text(node.get("glob")))],
        authorities=[_authority(number, node, reader) for number, node in enumerate(items(spec, "authorities"))],
        warns=reader.choice(spec.get("mode") if spec is not None else None, ("enforce", "warn")) == "warn",
        match=list(items(spec, "match")),
        policy=policy if policy is not None and not policy.is_null else None,
        defects=reader.defects,
    )
    for message, node in (*object_defects(obj), *refusals(obj.node, home, needs_authorities=needs_authorities)):
        reader.defect(message, node)
    reader.check_keys(obj.node)
    return result


def _authority(number: int, node: Node, reader: Reader) -> Authority:
    forms = keys_set(node, FORMS)
    action = reader.text(node.get("static", "action")) if forms == ["static"] else ""
    return Authority(
        name=reader.text(node.get("name")) or f"authority-{number}",
        node=node,
        form=forms[0] if len(forms) == 1 else "",
        passes=action == "pass",
        denies=action == "fail",
        attestations=list(items(node, "attestations")),
    )


def glob(text: str) -> list[Token]:
    """Return a glob as tokens. `*` does not match slashes, `**` does, and the glob must match the whole reference."""
    tokens: list[Token] = []
    for part in re.split(r"(\*\*|\*)", _ALONE.get(text, text)):
        tokens += [STAR] if part == "**" else [RUN] if part == "*" else [Chars(frozenset(char)) for char in part]
    return tokens
