"""Kargo. A Stage changes the Applications that authorize it, without an approval. Branch rules decide about its commits."""

import re
from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Object
from auditor.analysis.kubernetes.values import is_open, items
from auditor.collectors.kubernetes.updaters.update import Doubt, Objects, Update, Updater, describe_missing
from auditor.model.place import At
from auditor.readers.text.images import split
from auditor.readers.text.yaml import Node

_GROUP = "kargo.akuity.io"
_VARIABLE = re.compile(r"\$\{\{\s*((?:vars|ctx)\.\w+)\s*\}\}")
_IMAGE = re.compile(r"""imageFrom\(\s*(?:["']([^"']+)["']|(vars\.\w+))""")
_DIGEST = re.compile(r"\.Digest\b|sha256:")


def _read(obj: Object, objects: Objects) -> Iterator[Update]:
    if not obj.is_a("argoproj.io", "Application", "ApplicationSet"):
        return
    template = (obj.node.get("spec", "template") if obj.kind == "ApplicationSet" else None) or obj.node
    annotation = template.get("metadata", "annotations", f"{_GROUP}/authorized-stage")
    if annotation is None or not annotation.text:
        return
    from auditor.analysis.kubernetes.applied.expansion import list_parameters
    from auditor.analysis.kubernetes.generators import fill

    home = objects.context.place_of(objects.context.root / obj.document.uri).root.absolute()
    texts = (
        template.text_at("metadata", "name"),
        template.text_at("spec", "destination", "namespace"),
        annotation.text,
    )
    for parameters in list_parameters(obj, home):
        name, namespace, authorized = (fill(text, parameters=parameters) for text in texts)
        for stage in authorized.split(","):
            for update in _read_stage(stage.strip(), name, obj.at(annotation), objects):
                yield replace(update, target=obj, applications="*" if is_open(name) else name, namespace=namespace)


def _read_stage(authorized: str, application: str, at: At, objects: Objects) -> Iterator[Update]:
    """Yield what the Stage `PROJECT:STAGE` changes in an Application."""
    project, _, name = authorized.partition(":")
    stages = objects.find(_GROUP, "Stage", name, project)
    if not stages:
        yield _ask_for("Stage", authorized, at)
    for stage in stages:
        spec = stage.node.get("spec", "promotionTemplate", "spec")
        if not any(items(spec, "steps")):
            yield _ask_for_steps(stage, authorized)
        variables = _add_variables({"ctx.project": project, "ctx.stage": name}, stage.node.get("spec"), spec)
        for step in items(spec, "steps"):
            own = _add_variables(variables, step)
            if (reference := step.get("task")) is None:
                yield from _read_step(step, stage, application, own)
                continue
            kind, task_name = reference.text_at("kind") or "PromotionTask", reference.text_at("name")
            tasks = objects.find(_GROUP, kind, task_name, project if kind == "PromotionTask" else "")
            if not tasks:
                yield _ask_for(kind, f"{project}:{task_name}", stage.at(reference))
            for task in tasks:
                with_defaults = _add_variables(own, task.node.get("spec")) | own
                for inner in items(task.node, "spec", "steps"):
                    yield from _read_step(inner, task, application, _add_variables(with_defaults, inner))


def _ask_for(kind: str, name: str, at: At) -> Update:
    return Update(at=at, doubt=describe_missing("Kargo", kind, name, "deploy new versions without a commit"))


def _ask_for_steps(stage: Object, name: str) -> Update:
    reason = f"Kargo may deploy new versions without a commit: the Stage `{name}` has no steps in `promotionTemplate`."
    hint = (
        "Add the steps to `spec.promotionTemplate`, or remove the annotation `authorized-stage` from the Application."
    )
    return Update(at=stage.at(), doubt=Doubt(f"kargo/steps/{name}", reason, hint))


def _add_variables(variables: dict[str, str], *parents: Node | None) -> dict[str, str]:
    for item in (item for parent in parents for item in items(parent, "vars") if item.text_at("value")):
        variables = variables | {f"vars.{item.text_at('name')}": _expand(item.text_at("value"), variables)}
    return variables


def _expand(text: str, variables: dict[str, str]) -> str:
    """Return a text with the values of its known variables. A name is short, so longer values stay unknown."""
    return _VARIABLE.sub(lambda match: value if 0 < len(value := variables.get(match[1], "")) < 256 else match[0], text)


# upstream: akuity/kargo pkg/promotion/runner/builtin/argocd_updater.go, since 1.1
def _read_step(step: Node, obj: Object, application: str, variables: dict[str, str]) -> Iterator[Update]:
    """Yield what a step sets in an Application. Without `sources`, `argocd-update` only syncs."""
    for app in items(step, "config", "apps") if step.text_at("uses") == "argocd-update" else ():
        name = _expand(app.text_at("name"), variables)  # empty with a selector
        is_selected = name in {"", application} or is_open(name) or is_open(application)
        for source in items(app, "sources") if is_selected else ():
            for image in items(source, "kustomize", "images"):
                written = _expand(image.text_at("newName") or image.text_at("repoURL"), variables)
                is_forced, sets_digest = bool(image.text_at("newName")), bool(image.text_at("digest"))
                yield Update(at=obj.at(image), image=written, sets_digest=sets_digest, is_forced=is_forced)
            yield from _read_parameters(source, obj, variables)
            if source.text_at("updateTargetRevision") not in {"", "false"}:
                reason = f"Kargo sets the revision of `{application}`, and it is unknown whether each one is reviewed."
                hint = "Remove `updateTargetRevision`, and promote with the step `git-open-pr`."
                doubt = Doubt(f"kargo/revision/{application}", reason, hint, source.text_at("desiredRevision"))
                yield Update(at=obj.at(source.get("updateTargetRevision")), doubt=doubt)


def _read_parameters(source: Node, obj: Object, variables: dict[str, str]) -> Iterator[Update]:
    """Yield the images that parameters of Helm set. The tag and the digest of an image can be separate parameters."""
    found: dict[str, Update] = {}
    for parameter in items(source, "helm", "images"):
        value = _expand(parameter.text_at("value"), variables)
        match = _IMAGE.search(value)
        image = (match[1] or variables.get(match[2], "")) if match else split(value)[0] if "/" in value else ""
        if image not in found or _DIGEST.search(value):
            sets_digest = bool(_DIGEST.search(value))
            found[image] = Update(at=obj.at(parameter), image=image, sets_digest=sets_digest, is_forced=True)
    yield from found.values()


UPDATER = Updater(
    name="Kargo",
    group=_GROUP,
    fix=(
        "In the step `argocd-update`, set the digest with `imageFrom(...).Digest` instead of the tag. "
        "To review each update, promote with the step `git-open-pr`."
    ),
    read=_read,
)
