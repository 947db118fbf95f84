"""Build records from a parsed document. Values of a wrong type are interpreted as their author probably meant them, and
unknown keys are kept in `own_nodes`."""

from collections.abc import Callable
from typing import Any

from auditor.collectors.gocdnext import NEWEST, Version, scalars
from auditor.collectors.gocdnext.pipeline import (
    Approval,
    Artifacts,
    Deploy,
    IdToken,
    Job,
    LabelOverride,
    Material,
    NeedsArtifact,
    Notification,
    Output,
    Service,
    text_of,
)
from auditor.model.place import At
from auditor.readers.text.located import Text, key_position, position_of
from auditor.readers.text.yaml import Node
from auditor.words import cut_assignment

MERGED_KEYS = frozenset({"deploy", "coverage_report", "environment", "resources", "rules", "when"})


def read_text(node: Node | None) -> Text | None:
    """Return the raw text of a scalar. Return None if it is absent, null, a list or a mapping."""
    if node is None or node.tag == "null" or node.entries is not None or node.items is not None:
        return None
    return Text(node.text, position_of(node))


def read_raw_text(node: Node | None) -> Text | None:
    """Return the raw text of a scalar like `read_text`, but keep a written `null` as text, as gocdnext does for some
    keys."""
    return Text(node.text, position_of(node)) if node is not None and node.kind == "scalar" else None


def read_texts(node: Node | None) -> list[Text]:
    """Return the texts of a list without empty items. A single value counts as a list with one item."""
    if node is None or node.tag == "null":
        return []
    return list(filter(None, map(read_text, node.items if node.items is not None else [node])))


def read_text_map(node: Node | None) -> dict[str, Text]:
    """Return the texts of a mapping. A null value is an empty text."""
    if node is None or node.entries is None:
        return {}
    return {
        key: Text("" if value.tag == "null" else value.text, position_of(value))
        for key, value in node.entries.items()
        if value.entries is None and value.items is None
    }


def non_null(node: Node | None) -> Node | None:
    """Return the node, or None if its value is null."""
    return None if node is None or node.tag == "null" else node


def build_job(name: str, at: At, node: Node, version: Version) -> Job:
    """Build a job as it is written, before `extends` is resolved."""
    entries = node.entries or {}
    result = Job(name=name, at=at, id_tokens=_build_id_tokens(node, version), own_nodes=entries)
    for key, value in entries.items():
        if key in _JOB_FIELDS:
            field, read = _JOB_FIELDS[key]
            setattr(result, field, read(value))
        if key in MERGED_KEYS:
            result.merged_nodes[key] = value
    if (parallel := entries.get("parallel")) is not None:
        result.matrix = _build_matrix(parallel.get("matrix"))
        result.parallel = None if parallel.is_null else position_of(parallel)
    gate, marker = non_null(entries.get("approval")), non_null(entries.get("deploy"))
    if gate is not None:
        result.approval = build_approval(gate, key_position(node, "approval"))
        if version == NEWEST:
            # upstream: klinux/gocdnext CHANGELOG.md, since 0.123
            names = (approver.text.strip() for approver in result.approval.approvers)
            result.approval.subjects = frozenset(name for name in names if name.startswith("sub:"))
    if marker is not None:
        result.deploy = _build_deploy(marker, key_position(node, "deploy"))
    strategy = node.get("strategy", "matrix")
    if version == "documented" and result.matrix is None and strategy is not None:
        result.matrix, result.parallel = _build_matrix(strategy), position_of(strategy)
    return result


def build_approval(node: Node, at: At) -> Approval:
    """Build an approval gate. A value that is not a mapping also makes the job an approval gate."""
    required = non_null(node.get("required"))
    flag = non_null(node.get("exclude_pr_author"))
    approval = Approval(
        at=at,
        approvers=read_texts(node.get("approvers")),
        groups=read_texts(node.get("approver_groups")),
        keys=tuple(key for key, value in node.pairs() if not value.is_null),
    )
    if required is not None:
        votes = scalars.lenient_integer(required)
        approval.required, approval.required_at = (1 if votes == 0 else votes), position_of(required)
    for label, value in node.pairs("quorum_by_label"):
        approval.overrides.append(LabelOverride(label.lower(), scalars.lenient_integer(value), position_of(value)))
    if flag is not None:
        approval.author_excluded = scalars.lenient_boolean(flag)
        approval.author_excluded_at = position_of(flag)
    return approval


def non_null_items(node: Node | None) -> list[Node]:
    """Return the items of a list that are not null."""
    return [item for item in node.children() if not item.is_null] if node is not None else []


def _read_secret_names(node: Node | None) -> list[Text]:
    """Return the names of secrets. In the invalid mapping form, the keys are the names."""
    if node is not None and node.entries is not None:
        return [Text(cut_assignment(key), key_position(node, key)) for key in node.entries]
    return [Text(cut_assignment(name.text), name.at, name.literal) for name in read_texts(node)]


def _build_needs_artifact(node: Node) -> NeedsArtifact:
    return NeedsArtifact(
        read_text(node.get("from_job")),
        read_text(node.get("from_pipeline")),
        tuple(read_texts(node.get("paths"))),
        position_of(node),
        read_text(node.get("dest")),
    )


def _build_artifacts(node: Node) -> Artifacts:
    return Artifacts(node.text_at("when").strip() or "on_success", position_of(node))


def _build_matrix(node: Node | None) -> dict[str, list[Text]] | None:
    """Merge the dimensions of all entries, as gocdnext does. Return None without a matrix."""
    if node is None:
        return None
    entries = [node] if node.entries else list(node.children())
    folded: dict[str, list[Text]] = {}
    for entry in entries:
        for dimension, values in entry.pairs():
            folded.setdefault(dimension, []).extend(read_texts(values))
    return folded if entries else None


def _build_outputs(node: Node) -> dict[str, Output]:
    outputs: dict[str, Output] = {}
    for alias, value in node.pairs():
        env = read_text(value if value.kind == "scalar" else value.get("env"))
        outputs[alias] = Output(alias, env or Text("", position_of(value)), key_position(node, alias))
    for name in read_texts(node) if node.items is not None else ():  # a list of names, which gocdnext rejects
        outputs[name.text] = Output(name.text, Text("", name.at), name.at)
    return outputs


def _build_id_tokens(node: Node, version: Version) -> list[IdToken]:
    id_tokens = []
    if (tokens := node.get("id_tokens")) is not None:
        for name, value in tokens.pairs():
            id_tokens.append(IdToken(name, _read_audiences(value.get("aud")), key_position(tokens, name)))
    if (oidc := non_null(node.get("oidc"))) is not None:
        audiences = tuple(read_texts(oidc.get("audience")))
        id_tokens.append(IdToken("", audiences, key_position(node, "oidc"), honoured=version == "documented"))
    return id_tokens


def _read_audiences(node: Node | None) -> tuple[Text, ...]:
    audience = read_raw_text(node)
    return (audience,) if audience is not None else tuple(read_texts(node))


def _build_deploy(node: Node, at: At) -> Deploy:
    target = node.get("target")
    short = read_text(node)  # gocdnext rejects `deploy: production`, but its meaning is clear
    environment = read_raw_text(node.get("environment")) or short
    return Deploy(
        environment,
        read_raw_text(node.get("version")),
        read_raw_text(node.get("revision")),
        None if target is None else read_text_map(target),
        at,
    )


def _read_environment(node: Node) -> Text | None:
    if node.entries is not None:
        return read_text(node.get("name"))  # gocdnext rejects this form
    return read_text(node)


def build_material(node: Node) -> Material | None:
    """Build a material. If it has several types, gocdnext uses the first of git, upstream, cron and manual."""
    for kind in ("git", "upstream", "cron"):
        part = non_null(node.get(kind))
        if part is not None:
            fields = {key: text for key, value in part.pairs() if (text := read_text(value)) is not None}
            return Material(kind, position_of(node), fields, tuple(read_texts(part.get("on"))))
    manual = node.get("manual")
    return Material("manual", position_of(node), {}) if manual is not None and scalars.lenient_boolean(manual) else None


def build_notification(node: Node) -> Notification:
    return Notification(
        read_text(node.get("on")),
        read_text(node.get("uses")),
        read_text_map(node.get("with")),
        tuple(_read_secret_names(node.get("secrets"))),
        position_of(node),
    )


def build_service(node: Node, name: str = "") -> Service:
    """Build a service. Without a name, it is named after its image."""
    image = read_text(node.get("image"))
    default = text_of(image).rsplit("/", 1)[-1].split(":", 1)[0].strip()
    return Service(node.text_at("name").strip() or name or default, image)


_JOB_FIELDS: dict[str, tuple[str, Callable[[Node], Any]]] = {
    **{key: (key, read_text) for key in ("stage", "image", "uses", "cluster", "timeout", "extends")},
    "script": ("script", read_texts),
    "needs": ("needs", read_texts),
    "with": ("inputs", read_text_map),
    "variables": ("variables", read_text_map),
    "settings": ("settings", lambda node: None if node.is_null else read_text_map(node)),
    "secrets": ("secrets", _read_secret_names),
    "needs_artifacts": ("needs_artifacts", lambda node: list(map(_build_needs_artifact, non_null_items(node)))),
    "artifacts": ("artifacts", lambda node: None if node.is_null else _build_artifacts(node)),
    "cache": ("cache", non_null_items),
    "agent": ("profile", lambda node: read_text(node.get("profile"))),
    "outputs": ("outputs", _build_outputs),
    "docker": ("docker", lambda node: bool(scalars.lenient_boolean(node))),
    "environment": ("environment", _read_environment),
}
"""Key of a job -> its field, and the function that reads the value."""
