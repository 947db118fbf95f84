"""Asks about the roles of Argo CD. A person who can sync or edit an Application needs no permission in the cluster."""

from collections.abc import Iterator
from contextlib import suppress
from os.path import normpath
from pathlib import Path

from auditor.analysis.kubernetes.installation import CHARTS
from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.releases import releases
from auditor.analysis.reconciliation.exemptions import hash_content
from auditor.analysis.reconciliation.shapes.people import list_unlisted_grants
from auditor.evidence.context import CollectContext
from auditor.model.gap import Gap, gap_at
from auditor.model.ids import join_id
from auditor.model.question import Topic
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import Node, TextError, decode, parse

ARGO_ROLES = "argocd-rbac-cm"
_HINT = "Allow only the action `get` for production, and set `policy.default` to `role:readonly` or leave it empty."


def ask_about_roles(cluster: str, manifests: Manifests, context: CollectContext) -> Iterator[Gap]:
    """Yield a gap for each grant that is not known to be safe. All gaps of a cluster are one question."""
    found = [
        (f"{obj.kind} `{obj.name}`", grant, obj.at())
        for obj in manifests.objects
        for policy in _list_policies(obj, manifests, context)
        for grant in list_unlisted_grants(*policy)
    ]
    found += [
        (f"A change of `{ARGO_ROLES}`", grant, document.at(entry))
        for document, kustomization in manifests.kustomizations
        for key in ("configMapGenerator", "patches", "patchesJson6902", "patchesStrategicMerge")
        for entry in kustomization.children(key)
        for grant in _list_changed_grants(entry, (context.root / document.uri).parent, context)
    ]
    for subject, grant, at in found:
        reason = (
            f"{subject} may let one person change production in Argo CD, because it does not grant only read access."
        )
        topic = Topic(id=join_id(cluster, "argocd-roles"), known=hash_content(grant), is_hidden=True)
        # The path is not that of the cluster, because a running cluster does not show these roles.
        yield gap_at(at, "cluster_user", f"{cluster}/people", reason, "argocd.roles", hint=_HINT, topic=topic)


def _list_changed_grants(entry: Node, folder: Path, context: CollectContext) -> Iterator[str]:
    """Yield the grants in a patch or generator, whose ConfigMap is usually in a remote base. Unless it has the form
    of the ConfigMap, its whole text stands for them."""
    names = [entry.text, entry.text_at("path"), *(each.rpartition("=")[2] for each in entry.texts_at("files"))]
    is_named = ARGO_ROLES in {entry.text_at("name"), entry.text_at("target", "name")}
    texts, patches = [entry.text_at("patch") or entry.text], []
    for name in (name for name in names if name and "\n" not in name and (is_named or not entry.get("files"))):
        with suppress(Unreadable, TextError):
            texts.append(decode(context.document(Path(normpath(folder / name))).data))
    for text in (text for text in texts if is_named or ARGO_ROLES in text):
        with suppress(TextError):
            patches += [each for each in parse(text) if each.get("data") is not None]
    patches = [each for each in patches if is_named or each.text_at("metadata", "name") == ARGO_ROLES]
    for patch in patches:
        yield from list_unlisted_grants(*_read_settings(patch.get("data") or patch))
    if is_named and not patches:
        yield repr([entry.plain(), texts])


def _list_policies(obj: Object, manifests: Manifests, context: CollectContext) -> Iterator[tuple[str, str]]:
    """Yield the default role and the lines of each policy in an object."""
    if obj.is_a("", "ConfigMap") and obj.name == ARGO_ROLES:
        yield _read_settings(obj.node.get("data") or obj.node)
    elif obj.is_a("argoproj.io", "ArgoCD"):
        yield obj.node.text_at("spec", "rbac", "defaultPolicy"), obj.node.text_at("spec", "rbac", "policy")
    elif obj.is_a("argoproj.io", "AppProject"):
        roles = (role for role in obj.node.children("spec", "roles") if role.texts_at("groups"))
        yield "", "\n".join(line.text for role in roles for line in role.children("policies"))
    elif obj.kind in CHARTS:
        for release in releases(obj, manifests.objects):
            if release.chart.rstrip("/").rpartition("/")[2] == "argo-cd":
                from auditor.collectors.kubernetes.release_values import read_values

                values = read_values(release, context)[0]
                yield _read_settings(values.get("configs", "rbac") or values.get("server", "rbacConfig") or values)


def _read_settings(settings: Node) -> tuple[str, str]:
    policies = (value.text for key, value in settings.pairs() if key.startswith("policy.") and key.endswith(".csv"))
    return settings.text_at("policy.default").strip(), "\n".join(policies)
