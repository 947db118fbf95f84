"""Gaps that concern a cluster as a whole: objects that could not be read, and unknown settings of admission
controllers."""

from collections.abc import Iterator
from functools import partial

from msgspec.structs import replace

from auditor.analysis.kubernetes.container_migrations import mentions_migration
from auditor.analysis.kubernetes.names import is_kustomization
from auditor.analysis.kubernetes.objects import ManifestGap, Manifests
from auditor.analysis.vocabulary.controllers import CONNAISSEUR, ENGINES, KYVERNO, POLICY_CONTROLLER
from auditor.collectors.kubernetes import POLICY_KINDS, updaters
from auditor.collectors.kubernetes.engines import find_installer
from auditor.collectors.kubernetes.installed_engines import Engines
from auditor.collectors.kubernetes.kyverno.installation import Kyverno
from auditor.collectors.kubernetes.resources import NOT_IN_FORCE
from auditor.collectors.kubernetes.workloads import may_control_deployments
from auditor.evidence.context import CollectContext
from auditor.model.gap import Gap, gap_at
from auditor.readers.text import files
from auditor.readers.text.yaml import TextError, decode
from auditor.words import sentence

_UNREAD_SETTINGS = "admission.unread-settings"
_RENDER = "Add the rendered manifests of the controller and its ConfigMap to `sources.kubernetes.manifests`."


def cluster_gaps(cluster: str, manifests: Manifests, engines: Engines, context: CollectContext) -> Iterator[Gap]:
    """Return a gap for each kind of fact that may be missing, and for unknown fields of the cluster."""
    kyverno = engines.kyverno
    for manifest_gap in manifests.unread:
        for kind in _missing_kinds(manifest_gap):
            gap = manifest_gap.gap(kind, cluster)
            yield _with_controlled_namespaces(gap, manifest_gap, context) if kind == "rollout" else gap
    if not manifests.complete:
        first = next(manifest_gap for manifest_gap in manifests.unread if manifest_gap.policies)
        reason = f"Something that may replace or change a policy could not be read: {sentence(first.reason)}"
        yield replace(first.gap("cluster.whole", cluster), reason=reason, derived=True)
    for name, installer in (
        (KYVERNO, kyverno.installer),
        (POLICY_CONTROLLER, find_installer(manifests, POLICY_CONTROLLER)),
        (CONNAISSEUR, find_installer(manifests, CONNAISSEUR)),
    ):
        # The values of Connaisseur's chart contain its policies.
        for kind in ("exemption",) if name != CONNAISSEUR else ("admission_policy", "exemption"):
            if installer is not None:
                reason = f"{installer.kind} `{installer.name}` installs {ENGINES[name]} with settings that are not read here."
                values = (installer.kind, installer.name, name)
                yield installer.gap(
                    kind, cluster, reason, code=_UNREAD_SETTINGS, values=values, hint=_RENDER, hint_type="source"
                )
    if kyverno.version_text is None:
        yield _explain_version(cluster, kyverno, is_live=manifests.live is not None)


def _explain_version(cluster: str, kyverno: Kyverno, *, is_live: bool) -> Gap:
    """Return the gap for an unknown version of Kyverno."""
    gap = partial(gap_at, kyverno.at, "cluster.version", cluster)
    if (installer := kyverno.installer) is not None:
        reason = f"{installer.kind} `{installer.name}` installs Kyverno with settings that are not read here."
        return gap(reason, code=_UNREAD_SETTINGS, values=(installer.kind, installer.name, KYVERNO))
    if kyverno.seen:
        reason = "The tag of the Kyverno image contains no version, or several files install different versions."
        return gap(reason, code="kyverno.unknown-version")
    if is_live:
        reason = "No Deployment in the cluster was recognized as the Kyverno controller."
        return gap(reason, code="admission.unknown-controller", values=(KYVERNO,))
    return gap("The Kyverno controller may be in a file that could not be read.", code="kyverno.unread-controller")


def unread_file_gaps(cluster: str, manifests: Manifests, context: CollectContext) -> Iterator[Gap]:
    """Return the gaps for the migrations and image updates in files that could not be parsed. Few files have these, so a
    file whose text does not mention them has no gap."""
    for manifest_gap in (each for each in manifests.unread if each.whole_file):
        text = _read_text(manifest_gap.source, context)
        if manifest_gap.workloads and (text is None or ("ontainers" in text and mentions_migration(text))):
            yield manifest_gap.gap("workload_migration", cluster)
        is_open = manifest_gap.hides is None or (text is None and manifest_gap.workloads)
        if is_open or any(group in (text or "") for group in updaters.GROUPS):
            yield manifest_gap.gap("image_update", cluster)


def _with_controlled_namespaces(gap: Gap, manifest_gap: ManifestGap, context: CollectContext) -> Gap:
    """Return a gap for rollouts with the namespaces in which these can control a Deployment, if they are known."""
    namespaces = manifest_gap.controlled_namespaces
    if manifest_gap.whole_file and manifest_gap.hides is not None:
        text = _read_text(manifest_gap.source, context)
        namespaces = None if text is None or may_control_deployments(text) else frozenset()
    return gap if namespaces is None else replace(gap, controlled_namespaces=tuple(sorted(namespaces)))


def _read_text(source: str, context: CollectContext) -> str | None:
    """Return the text of a file. None if it cannot be read, or if it is a kustomization, which adds other files."""
    if source not in context.sources or is_kustomization(path := context.root / context.sources[source].uri):
        return None
    try:
        return decode(files.read(path, root=context.root))
    except files.Unreadable, TextError:
        return None


def _missing_kinds(manifest_gap: ManifestGap) -> list[str]:
    """Return the kinds of fact that may be missing. Facts of policies report an unknown state of their controller
    themselves."""
    if manifest_gap.hides is not None:
        return sorted(manifest_gap.hides - {NOT_IN_FORCE})
    return [kind for kind in POLICY_KINDS if kind not in {"fetched", "deployed_branch"} or not manifest_gap.only_remote]
