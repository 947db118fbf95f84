"""Objects of unknown controllers. If one names an image, its controller may deploy new versions of it."""

import re
from collections.abc import Container, Iterable, Iterator

from auditor.analysis.kubernetes.names import TEST_GROUPS, nodes
from auditor.analysis.kubernetes.objects import Object
from auditor.collectors.kubernetes.policy_kinds import POLICY_GROUPS
from auditor.collectors.kubernetes.updaters import GROUPS, MARKS
from auditor.model.evidence import Assumed
from auditor.readers.text.images import split
from auditor.readers.text.yaml import is_template

_KNOWN = frozenset(
    {"argoproj.io", "flagger.app", "helm.cattle.io", "serving.knative.dev", *GROUPS, *POLICY_GROUPS, *TEST_GROUPS}
)
_GROUP = re.compile(rb"""apiVersion["']?:[ \t]*["']?([\w.-]+)/""")
_IMAGE_IN_FILE = re.compile(
    rb"""(?im)(?:(?:image|repo)\w{0,20}["']?:[ \t\[]*["']?[\w.:-]+|[-:\[,][ \t]*["']?[\w-]+\.[\w.:-]{2,200}/[\w.-]+)/\w"""
)
"""Matches an image after a key such as `image`, or any image with a registry and a folder."""


def is_unknown_group(group: str) -> bool:
    """Return whether an API group belongs neither to Kubernetes nor to a product that `auditor` reads."""
    return "." in group and group not in _KNOWN and not group.endswith((".k8s.io", ".fluxcd.io"))


def may_update_images(data: bytes) -> bool:
    """Return whether a file seems to contain an object of an updater, or an unknown object that names an image."""
    is_updater = any(mark in data for mark in MARKS)
    is_unknown = any(is_unknown_group(group.decode()) for group in _GROUP.findall(data))
    return (is_updater or (is_unknown and _IMAGE_IN_FILE.search(data) is not None)) and not is_template(
        data.replace(b"${{", b"")  # expressions of Kargo
    )


def assume_no_updates(objects: Iterable[Object], images: Container[str]) -> Iterator[Assumed]:
    """Yield one assumption for each unknown API group whose objects name one of these images. It is no open question,
    because pipelines, scanners and caches also name images."""
    by_group: dict[str, dict[tuple[str, str], Object]] = {}
    for obj in (obj for obj in objects if is_unknown_group(obj.group)):
        for image in (split(node.text)[0] for node in nodes(obj.node) if "/" in node.text):
            if image in images:
                by_group.setdefault(obj.group, {}).setdefault((obj.kind, image), obj)
    for group, found in sorted(by_group.items()):
        (kind, image), obj = next(iter(found.items()))
        yield Assumed(
            code="kubernetes.unknown-controller",
            subject=group,
            values=tuple(sorted(map(" ".join, found))),
            what=f"controller of the API group `{group}`",
            value=f"deploys no images, although {kind} `{obj.name}` in {obj.document.uri}:{obj.node.line} names `{image}`",
            line="If the controller deploys new versions, let it propose their digests in pull requests",
            line_type="edit",
        )
