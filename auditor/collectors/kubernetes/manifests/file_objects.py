"""Add the objects of one manifest to the objects of a cluster, as kustomizations and GitOps tools change them.

A *way* (`Way`) is one route by which a file reaches the cluster: the folder that is applied, and the changes that
kustomizations make to the file. `ManifestFile.add_objects` applies the changes of each way to each object. It then adds
the result to a `Manifests` record, in the first of these cases that applies:

1. The object may never be applied, for example because the kustomization beside it does not list its file.
2. An unknown variable decides a field of a policy or rollout, as in `weight: ${WEIGHT}`.
3. The object is applied. If all changes to it are known, it is added to `objects`.

An uncertain object must not lead to a pass, so these cases usually add a `ManifestGap` to `unread`. It names the
kinds of fact that may be missing (`hides`), and is later reported as one gap for each kind. `CHARTS` are the kinds of
objects that can install a chart, such as a HelmRelease. If they are uncertain, they stay in `objects` and are marked as
`altered`.
"""

from collections.abc import Iterator
from pathlib import Path

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis import rollouts
from auditor.analysis.kinds import ROLLOUT_KINDS
from auditor.analysis.kubernetes import generators
from auditor.analysis.kubernetes.definitions import parse_manifest
from auditor.analysis.kubernetes.installation import CHARTS, is_helmfile, mentions_controller
from auditor.analysis.kubernetes.objects import LIST_IT, NOWHERE, ManifestGap, Manifests, Object
from auditor.analysis.scope.declared import matches_any
from auditor.collectors.kubernetes import updaters
from auditor.collectors.kubernetes.engines import configures_controller, find_controller
from auditor.collectors.kubernetes.manifests.clusters import NOT_APPLIED, is_policy
from auditor.collectors.kubernetes.manifests.delivery.applied_folders import AppliedFolders, find_omission
from auditor.collectors.kubernetes.manifests.kustomize import set_images
from auditor.collectors.kubernetes.manifests.kustomize.bindings import Bindings
from auditor.collectors.kubernetes.manifests.kustomize.building import Build, Step, Way
from auditor.collectors.kubernetes.manifests.kustomize.built_objects import built_objects
from auditor.collectors.kubernetes.manifests.relevance import (
    CONTAINERS,
    RELEVANT,
    affected_facts,
    is_evaluated_if_unlisted,
    is_unrelated,
)
from auditor.collectors.kubernetes.manifests.skaffold_files import Skaffold, has_skaffold
from auditor.collectors.kubernetes.manifests.undecided_values import is_scaler, undecided_value
from auditor.collectors.kubernetes.read_objects import read_objects
from auditor.collectors.kubernetes.resources import RBAC
from auditor.collectors.kubernetes.workloads import find_controlled_namespaces
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import Node, TextError
from auditor.words import clip, list_cited

LOCAL = "config.kubernetes.io/local-config"
"""The annotation of objects that Kustomize removes from its output."""
_HINT_BUILD = "Add the built manifests to `sources.kubernetes.manifests`."


class ManifestFile(Struct, frozen=True):
    """A manifest, and how its objects reach the cluster."""

    path: Path
    build: Build
    """The built kustomizations."""
    applied: AppliedFolders
    """Which folders Argo CD, Flux or a command applies."""
    skaffold: Skaffold
    """The images that Skaffold builds and replaces."""
    bindings: Bindings
    """The new names of service accounts and roles, for the bindings that refer to them."""
    ways: list[Way]
    omitted_by: Path | None
    """The nearest kustomization, if it does not list the file."""
    build_gap: ManifestGap | None
    """Why any change can affect the objects, such as an invalid kustomization that lists the file."""

    def add_objects(self, written_objects: list[Object], manifests: Manifests) -> None:
        """Add what the kustomizations make of the objects.

        This must only append to the lists of `manifests`, because `auditor check` replaces the entries of a file by
        their positions.
        """
        written_node_ids = {id(obj.node) for obj in written_objects}
        exclusion = find_omission(self.ways)
        for written_object in written_objects:
            for obj, unknown_changes in self._build_object(written_object):
                self._add_built_object(obj, unknown_changes, exclusion, written_node_ids, manifests)

    def rebuild(self, old_objects: list[Object], new_document: Document, ways: list[Way]) -> Manifests | None:
        """Return the objects of an edited version of the file, None if the edit can affect other files.

        `auditor check` uses this to avoid reading all files again. Policies, replacements and Skaffold are excluded,
        because they can need further files.
        """
        has_replacements = any(change.replacement is not None for way in ways for _, change in way.steps)
        if has_replacements or is_helmfile(new_document.data) or has_skaffold(self.path):
            return None
        try:
            new_objects = [
                obj for node in parse_manifest(new_document.data) for obj in read_objects(node, new_document)
            ]
        except TextError:
            return None
        written = [*old_objects, *new_objects]
        built = [result for obj in written for result, _ in built_objects(obj, ways)]
        is_in_kustomization = self.path in self.build.ways
        if is_in_kustomization and _list_identities(old_objects) != _list_identities(new_objects):
            return None  # Kustomize may then reject the build
        has_other_kinds = {obj.kind for obj in old_objects} != {obj.kind for obj in new_objects}
        if has_other_kinds or any(map(is_policy, written + built)):
            return None
        manifests = Manifests()
        replace(self, ways=ways).add_objects(new_objects, manifests)
        return manifests

    def _build_object(self, obj: Object) -> Iterator[tuple[Object, list[Step]]]:
        """Return the objects that result from a written object, each with the changes whose effect is unknown."""
        ways = self.ways
        if obj.runs_pods or obj.kind in rollouts.OBJECTS:
            # Production does not get a workload or rollout from a file that Argo CD excludes.
            ways = [replace(way, other_environment=True) if way.is_excluded else way for way in ways]
        return built_objects(obj, [self.bindings.with_references(obj, way) for way in ways])

    def _add_built_object(
        self,
        obj: Object,
        unknown_changes: list[Step],
        exclusion: str,
        written_node_ids: set[int],
        manifests: Manifests,
    ) -> None:
        """Add one object to the lists that it belongs in.

        `exclusion`: why Argo CD may not apply the file, "" if it does. `written_node_ids`: the `id` of each object's
        node before the build, which shows whether a kustomization has changed the object.
        """
        omission = self._find_omission(obj, exclusion)
        if omission is None and self._is_needed_but_unapplied(obj):
            obj = replace(obj, clusters=frozenset({NOWHERE}))
        if obj.kind in CHARTS or (obj.runs_pods and omission is None):
            manifests.running.append(obj)
        if omission is None and (controller := find_controller(obj)):
            manifests.installations.append((controller, replace(obj, unlisted=exclusion)))

        are_changes_known = self.build_gap is None and not unknown_changes
        if omission is not None:
            _add_omitted(obj, omission, manifests, are_changes_known=are_changes_known)
        elif are_changes_known and (variable := undecided_value(obj)) is not None:
            _add_with_unknown_variable(obj, variable, manifests)
        else:
            obj = self._resolve_images_and_previews(obj)
            if not obj.other_environment:
                self._record_set_images(obj, manifests, is_changed=id(obj.node) not in written_node_ids)
            self._add_applied(self._mark_if_not_current(obj, exclusion), unknown_changes, manifests)

    def _find_omission(self, obj: Object, exclusion: str) -> ManifestGap | None:
        """Return why an object may never be applied, None if it is applied."""
        reason = self._explain_unapplied_file(obj, exclusion)
        is_local_config = obj.node.text_at("metadata", "annotations", LOCAL) not in {"", "false"}
        code, uri = "kubernetes.unapplied-file", obj.document.uri
        if is_local_config and self.path in self.build.ways:
            code = "kustomize.local-object"
            reason = f"annotation `{LOCAL}` excludes {obj.kind} `{obj.name}` in {uri} from the kustomization"
        if not reason:
            return None
        values, hides = (obj.kind, obj.name, uri), affected_facts(obj)
        return ManifestGap(reason, obj.document.source, obj.node.line, LIST_IT, hides, code=code, values=values)

    def _explain_unapplied_file(self, obj: Object, exclusion: str) -> str:
        """Return why the file may not be applied, "" if there is no reason that matters for this object."""
        if self.omitted_by is not None:
            kustomization = self.build.context.uri(self.omitted_by)
            return f"{kustomization} does not list {obj.document.uri}, so it may never be applied"
        if is_policy(obj) and self.applied.omits(self.ways):
            return NOT_APPLIED.format(obj.document.uri)
        if exclusion and not obj.runs_pods and (_is_relevant(obj) or obj.group == RBAC):
            return exclusion
        return ""

    def _is_needed_but_unapplied(self, obj: Object) -> bool:
        """Return whether others may depend on an object that nothing seems to apply. People apply the first Application
        themselves, so nothing has to name its folder."""
        if obj.kind in CHARTS:
            data = obj.document.data
            is_needed = mentions_controller(data) or b"polic" in data  # `policy` or `policies`
        else:
            is_needed = is_policy(obj) or rollouts.is_template_kind(obj.group, obj.kind) or bool(find_controller(obj))
        if not is_needed or obj.kind in {"Application", "ApplicationSet"}:
            return False
        return self.applied.omits(self.ways) or self.applied.is_abandoned(self.ways)

    def _resolve_images_and_previews(self, obj: Object) -> Object:
        """Insert the images that Skaffold builds, unless Argo CD or Flux applies the file. Assign an ApplicationSet for
        previews to another environment."""
        if not self.applied.delivers(self.ways):
            obj = self.skaffold.with_built_images(obj, self.path, self.ways[0].root)
        if obj.kind == "ApplicationSet" and generators.deploys_previews(obj):
            obj = replace(obj, other_environment=True)
        return obj

    def _record_set_images(self, obj: Object, manifests: Manifests, *, is_changed: bool) -> None:
        """Record the images that kustomizations and post-renderers set in objects that are not read as workloads."""
        if is_changed:
            manifests.set_images += set_images.images_of_custom_resource(obj)
        manifests.set_images += set_images.images_of_post_renderers(obj, self.path)

    def _mark_if_not_current(self, obj: Object, exclusion: str) -> Object:
        """Mark an object if Argo CD or Flux may not apply its current version, because it is excluded or suspended."""
        if exclusion and obj.kind in CHARTS:
            obj = replace(obj, unlisted=exclusion)
        if _may_enforce(obj):
            obj = obj.suspend(self.applied.find_suspension(obj, self.ways))
        return obj

    def _add_applied(self, obj: Object, unknown_changes: list[Step], manifests: Manifests) -> None:
        """Add an object that is applied, or a manifest gap if its content in the cluster is unknown."""
        manifest_gap = self._explain_unknown_content(obj, unknown_changes)
        if manifest_gap is None or obj.kind in CHARTS:
            manifests.objects.append(replace(obj, altered=manifest_gap is not None))
        elif obj.group == RBAC:
            manifests.uncertain_rights.append((obj, manifest_gap))
        elif _is_relevant(obj):
            if self.build_gap is None and all(change.only_images for _, change in unknown_changes):
                self._add_with_unknown_images(obj, manifest_gap, manifests)
            else:
                manifests.unread.append(_limit_to(obj, manifest_gap))

    def _explain_unknown_content(self, obj: Object, unknown_changes: list[Step]) -> ManifestGap | None:
        """Return why the content of an object in the cluster is unknown, None if it is known."""
        if self.build_gap is not None:
            return replace(self.build_gap, hides=affected_facts(obj))
        if unknown_changes:
            changing_file, change = unknown_changes[0]
            reason = f"{changing_file.uri} may change {obj.kind} `{obj.name}` in {obj.document.uri}: {change.reason}"
            values = (changing_file.uri, obj.kind, obj.name, obj.document.uri, *list_cited(change.reason))
            gap = ManifestGap(
                reason, changing_file.source, change.line, code="kubernetes.unknown-change", values=values
            )
            return replace(gap, hint=_HINT_BUILD, hint_type="source", hides=affected_facts(obj))
        if obj.suspension and obj.kind == "ConfigMap":  # the cluster may have earlier settings of a controller
            values = (obj.document.uri, *list_cited(obj.unlisted))
            gap = ManifestGap(obj.unlisted, obj.document.source, obj.node.line, values=values)
            return replace(gap, hint=obj.hint, hint_type=obj.hint_type, hides=affected_facts(obj))
        return None

    def _add_with_unknown_images(self, obj: Object, manifest_gap: ManifestGap, manifests: Manifests) -> None:
        """Add an object whose unknown changes, if any, affect only images. Its rollout can still be evaluated."""
        if self._is_outside_of_scope(obj, manifest_gap):
            if not obj.other_environment:
                manifests.uncertain_images.append((obj, manifest_gap))
            return
        if rollouts.is_supported(obj.group, obj.kind):
            manifests.with_unknown_images.append(obj)
            hidden_fact = "workload" if obj.kind == "Deployment" else CONTAINERS
            manifest_gap = replace(manifest_gap, hides=frozenset({hidden_fact}), spares_rollouts=True)
        manifests.unread.append(_limit_to(obj, manifest_gap))

    def _is_outside_of_scope(self, obj: Object, manifest_gap: ManifestGap) -> bool:
        """Return whether an object is a plain workload in a namespace that belongs to neither production nor staging."""
        scope = self.build.context.scope
        is_plain_workload = obj.runs_pods and obj.kind != "Rollout" and not manifest_gap.policies
        if not is_plain_workload or not obj.namespace or not scope.production.namespaces:
            return False
        return not matches_any([*scope.production.namespaces, *scope.stage.namespaces], obj.namespace)


def _add_omitted(obj: Object, omission: ManifestGap, manifests: Manifests, *, are_changes_known: bool) -> None:
    """Add an object that may never be applied. Workloads are ignored: without the kustomization, nothing applies
    them."""
    if is_policy(obj) and omission.hides == frozenset():  # it neither verifies nor rejects anything
        return
    if is_evaluated_if_unlisted(obj) and not is_unrelated(obj) and are_changes_known:
        manifests.unlisted.append(replace(obj, unlisted=omission.reason))
    elif obj.kind in CHARTS:
        manifests.objects.append(replace(obj, altered=True, omitted=True))
    elif obj.group == RBAC:
        manifests.uncertain_rights.append((replace(obj, unlisted=omission.reason), omission))
    elif _is_relevant(obj) and not obj.runs_pods and obj.kind not in updaters.KINDS:
        manifests.unread.append(_limit_to(obj, omission))


def _add_with_unknown_variable(obj: Object, variable: Node, manifests: Manifests) -> None:
    """Add a manifest gap for an object that depends on an unknown variable. The images of a Rollout are evaluated
    nevertheless."""
    is_part_of_rollout = obj.kind in rollouts.OBJECTS or is_scaler(obj)
    manifest_gap = ManifestGap(
        reason=f"a variable sets `{clip(variable.text)}` in {obj.kind} `{obj.name}` in {obj.document.uri}",
        code="kubernetes.variable",
        values=(clip(variable.text), obj.kind, obj.name, obj.document.uri),
        source=variable.source or obj.document.source,
        line=variable.line,
        hint=_HINT_BUILD,
        hint_type="source",
        hides=frozenset(ROLLOUT_KINDS) if is_part_of_rollout else affected_facts(obj),
    )
    manifests.unread.append(_limit_to(obj, manifest_gap))
    if is_part_of_rollout:
        manifests.objects.append(replace(obj, undecided=True))


def _limit_to(obj: Object, manifest_gap: ManifestGap) -> ManifestGap:
    """Return a manifest gap that applies only to the environment of an object, and to the namespaces that it controls."""
    namespaces = find_controlled_namespaces(obj)
    return replace(manifest_gap, other_environment=obj.other_environment, controlled_namespaces=namespaces)


def _is_relevant(obj: Object) -> bool:
    """Return whether controls evaluate an object or depend on it. ConfigMaps and Secrets count only if they configure
    an admission controller."""
    if not (obj.kind in RELEVANT or obj.runs_pods) or is_unrelated(obj):
        return False
    return obj.kind not in {"ConfigMap", "Secret"} or configures_controller(obj.name)


def _may_enforce(obj: Object) -> bool:
    """Return whether an object is an admission policy, or may install or contain one."""
    return is_policy(obj) or obj.kind in CHARTS or (obj.kind == "ConfigMap" and configures_controller(obj.name))


def _list_identities(objects: list[Object]) -> list[tuple[str, ...]]:
    """Return the fields that identify each object. They are only compared."""
    return [(obj.group, obj.version, obj.kind, obj.namespace, obj.name) for obj in objects]
