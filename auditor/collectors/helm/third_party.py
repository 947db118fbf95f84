"""Tell apart what an organization builds itself, and charts and images of other publishers."""

import re
from collections.abc import Collection, Iterator

from auditor.collectors.helm import dependencies
from auditor.collectors.helm.render import RenderResult, Request
from auditor.collectors.helm.workloads import find_containers, parse_output
from auditor.evidence.context import CollectContext
from auditor.readers.text.images import is_first_party
from auditor.readers.text.yaml import Node, TextError, parse

_DEFINITIONS = re.compile(r"(?:^|-)crds?$")
"""Matches the names of charts that contain only CustomResourceDefinitions."""
_IMAGE_KEYS = ("image", "repository", "registry")
"""Ends of the keys whose values name an image or a part of it."""
_ROLLOUT_WORD = re.compile(r"(?i)rollout|canary|argoproj\.io/v|flagger")


def mentions_rollouts(request: Request) -> bool:
    """Return whether the values or Chart.yaml mention a rollout, which a dependency may then render."""
    texts = [request.chart.files.get(name, b"").decode(errors="replace") for name in ("values.yaml", "Chart.yaml")]
    return any(map(_ROLLOUT_WORD.search, (*texts, *request.values, *map("=".join, request.settings))))


def may_render_rollouts(request: Request, names: Collection[str], owner: str) -> bool:
    """Return whether missing dependencies may render a rollout or an analysis. For the charts of other publishers, the
    values or Chart.yaml must mention one. Their workloads stay unknown."""
    return mentions_rollouts(request) or any(
        not location.startswith(("http", "oci:")) or is_first_party(_address(location, name), owner) is not False
        for name, _, location in dependencies.list_declared(request.chart)
        if name in names
    )


def repository_owner(request: Request, context: CollectContext) -> str:
    """Return the organization that owns the repository of a chart, "" if unknown."""
    owner, slash, _ = context.place_of(request.chart.folder).name.partition("/")
    return owner if slash else context.scope.organization


def only_third_party(request: Request, names: Collection[str], owner: str) -> bool:
    """Return whether dependencies are charts of other publishers that run no first-party image.

    A generic chart of another publisher can run first-party images, which its values name. Charts of definitions run
    nothing, regardless of the publisher.
    """
    for name, _, location in dependencies.list_declared(request.chart):
        if (
            name in names
            and not _DEFINITIONS.search(name)
            and (location.startswith("file:") or is_first_party(_address(location, name), owner))
        ):
            return False
    keys = {*dependencies.find_value_keys(request.chart, names), "global"}
    try:
        values = [pair for text in request.all_values for document in parse(text)[:1] for pair in document.pairs()]
    except TextError:
        return False
    images = [image for key, node in values if key in keys for image in _find_images(node)]
    images += [value for key, value in request.settings if key.partition(".")[0] in keys and "/" in value]
    return not any(is_first_party(image, owner) or (not owner and "/" in image) for image in images)


def runs_only_third_party_images(rendering: RenderResult, templates: tuple[str, ...], owner: str) -> bool:
    """Return whether certain templates run images, and all of them come from other publishers.

    `templates`: the beginnings of their names.
    """
    images = [
        container.image
        for path, text in rendering.manifests
        if path.startswith(templates)
        for container in find_containers(parse_output(text))
    ]
    return bool(images) and all(is_first_party(image, owner) is False for image in images)


def _address(location: str, name: str) -> str:
    """Return the address of a chart like that of an image."""
    return f"{location.partition('://')[2].strip('/')}/{name}".lower()


def _find_images(values: Node) -> Iterator[str]:
    pending = [("", values)]
    while pending:
        key, node = pending.pop()
        if node.kind == "scalar" and node.text and key.lower().endswith(_IMAGE_KEYS):
            yield node.text
        pending += [*node.pairs(), *((key, item) for item in node.children())]
