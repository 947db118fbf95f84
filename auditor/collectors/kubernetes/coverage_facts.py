"""Turns coverage and exemptions into facts: which images the policies verify in each production namespace."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.kubernetes.objects import Manifests, doubt_gap
from auditor.analysis.scope.first_party import publisher
from auditor.collectors import Yielded
from auditor.collectors.kubernetes.admission.exemptions import PossibleExemption
from auditor.collectors.kubernetes.admission.extent import SOMETIMES
from auditor.collectors.kubernetes.admission.facts import doubt_sentence
from auditor.collectors.kubernetes.admission.requests import OPERATIONS
from auditor.collectors.kubernetes.admission.rules import PREDICATES, Demand
from auditor.collectors.kubernetes.admission.selectors import NamespaceView
from auditor.collectors.kubernetes.cluster_scope import (
    covers_whole_cluster,
    manages_cluster,
    policies_elsewhere,
    unread_deployment,
)
from auditor.collectors.kubernetes.coverage import FORMS, MAX_NEAR_MISSES, Coverage, PatternCoverage
from auditor.collectors.kubernetes.default_places import declared_location
from auditor.collectors.kubernetes.patterns.automata import TooComplex, matches
from auditor.collectors.kubernetes.patterns.references import has_registry
from auditor.collectors.kubernetes.workloads import image_patterns
from auditor.evidence.context import CollectContext
from auditor.model.facts.attestations import AttestationCoverage, Escape
from auditor.model.facts.kubernetes import AdmissionCoverage, Exemption, NearMiss
from auditor.model.gap import Gap
from auditor.readers.text.images import DEFAULT_REGISTRY
from auditor.words import join_quoted, list_cited

NO_IMAGES = "No production images are configured, and the manifests contain none."
type _Images = Mapping[str, Collection[str]]
"""Namespace -> names or patterns of images."""


class CoverageFacts:
    """Creates the facts about verified images and exemptions in a cluster.

    `views`: the production namespaces. `supposed`: whether they are only assumed. `coverages`: the coverage for each
    requirement. `images`: namespace -> first-party images that run there according to the manifests.
    """

    def __init__(
        self,
        cluster: str,
        context: CollectContext,
        manifests: Manifests,
        views: list[NamespaceView],
        coverages: dict[Demand, Coverage],
        *,
        supposed: bool,
        images: _Images,
    ) -> None:
        self.cluster, self.context, self.manifests = cluster, context, manifests
        self.views, self.coverages = views, coverages
        self.kyverno = coverages["signature"].kyverno
        self.exemptions = coverages["signature"].exemptions
        self.patterns = list(dict.fromkeys(context.scope.production.images))
        self.supposed = supposed
        self.images = images if self.patterns else {}
        self.apart: _Images = {}
        self.coverages_apart = coverages
        silent = not self.patterns and not coverages["signature"].rules
        self.own, self.hidden = images, policies_elsewhere(manifests, context) if silent else ""
        bare = silent and covers_whole_cluster(manifests, context)
        evaluated = images if not self.patterns and coverages["signature"].rules else {}
        self.running: _Images = image_patterns(images) if bare else evaluated
        self.elsewhere = unread_deployment(manifests, context) if evaluated else ""
        """Why a policy for the images that run there may be in another repository."""
        is_inferred = self.patterns and context.scope.built_images and "production.images" not in context.scope.places
        if is_inferred and not coverages["signature"].rules:
            self.elsewhere = policies_elsewhere(manifests, context)
        certain = bare and not supposed and manages_cluster(manifests)
        self.bare = [view for view in views if certain and not self.running.get(view.name)]
        """Namespaces where nothing is verified, and of which it is not known whose images run there."""

    def set_apart(self, images: _Images, coverages: dict[Demand, Coverage]) -> None:
        """Give their own coverage to the images that no manifest runs in a cluster that lacks a policy, unless they fail
        without this cause too. In `coverages`, the missing policy is only a doubt, because a chart may run them there."""
        self.coverages_apart, evaluate = coverages, coverages["signature"].evaluate
        self.apart = {
            view.name: [each for each in images.get(view.name, ()) if not any(evaluate(view, each).escapes.values())]
            for view in self.views
        }

    def signature_facts(self) -> Iterator[Yielded]:
        """Return one fact for each production namespace and image pattern. If nothing is verified in a namespace, no
        pattern is required."""
        at = declared_location(self.context, "production.images", "production.namespaces", "production")
        signed = self.coverages["signature"]
        idle = self.bare or [
            view for view in self.views if not self.patterns and signed.rules and self._is_unprotected(signed, view)
        ]
        running = {**self.running, **self._verified_patterns(["signature"], idle)}
        yield from self._missing_patterns("admission_coverage", running, idle)
        for identity, view, pattern in (*self._pairs(running, idle), *self._all_images(idle)):
            covered = self._coverage("signature", view, pattern, is_idle=view in idle)
            escapes = covered.escapes
            for form, value in escapes.items():
                if value is None:
                    reason = doubt_sentence(covered.doubts)
                    yield doubt_gap(f"admission_coverage.{form}_escapes", identity, reason)
            fact = AdmissionCoverage(
                at=at,
                cluster=self.cluster,
                namespace=view.name,
                pattern=pattern,
                covered_by=covered.covered_by,
                tag_escapes=escapes["tag"],
                digest_escapes=escapes["digest"],
                unverified_tags=covered.unverified.get("tag") or UNSET,
                unverified_digests=covered.unverified.get("digest") or UNSET,
                near_misses=covered.near_misses,
            )
            yield identity, fact

    def _is_unprotected(self, coverage: Coverage, view: NamespaceView) -> bool:
        """Return whether no rule can reject anything in the namespace."""
        return coverage.rejects_nothing() if self.supposed else coverage.is_unprotected(view)

    def _all_images(self, views: Sequence[NamespaceView]) -> Iterator[tuple[str, NamespaceView, str]]:
        """Return the same as `_pairs` for a pattern that matches every image. A cluster from `--context` shows
        the first-party images, so that the fix can admit the images of others. A configured cluster keeps `*`, because
        waivers and baselines name these IDs."""
        running = self.context.scope.running
        own = self.own if running and self.manifests.kube_context in running.contexts else {}
        patterns = {name: sorted({publisher(image) or image for image in images}) for name, images in own.items()}
        for view in views:
            yield from ((f"{self.cluster}/{view.name}|{each}", view, each) for each in patterns.get(view.name, ["*"]))

    def _missing_patterns(self, kind: str, running: _Images, idle: Sequence[NamespaceView]) -> Iterator[Yielded]:
        """Return one gap for all namespaces whose images are unknown because no pattern is declared. `idle`:
        namespaces that need none."""
        views = self.views if not self.patterns else ()
        names = [view.name for view in views if view not in idle and not running.get(view.name)]
        if self.context.scope.running and any(
            each.policies and any(each.unlisted_resource) for each in self.manifests.unread
        ):
            names = [name for name in names if not self.own.get(name)]  # the gap for the unread policies covers them
        if names:
            reason = (self.hidden if any(map(self.own.get, names)) else "") or NO_IMAGES
            path = f"{self.cluster}/{names[0]}" if len(names) == 1 else self.cluster
            code = "scope.no-images" if reason == NO_IMAGES else "kubernetes.doubt"
            yield Gap(kind, path, reason, code, values=list_cited(reason), hint="Set `scope.production.images`.")

    def _verified_patterns(self, demands: Sequence[Demand], idle: Sequence[NamespaceView]) -> _Images:
        """Return namespace -> patterns, for the namespaces without first-party images that meet the requirements for
        all images, or for the first-party images of all other namespaces. They need no declared pattern."""
        if self.patterns or self.supposed or not self.coverages["signature"].rules:
            return {}
        by_namespace = image_patterns(self.own)
        first_party = sorted({pattern for view in self.views for pattern in by_namespace.get(view.name, ())})
        verified: dict[str, Collection[str]] = {}
        for view in (view for view in self.views if view not in idle and not self.own.get(view.name)):
            for patterns in (["*"], first_party):
                results = (self.coverages[demand].evaluate(view, pattern) for demand in demands for pattern in patterns)
                if all(image == "" for result in results for image in result.escapes.values()):
                    verified[view.name] = patterns
                    break
        return verified

    def _pairs(self, running: _Images, idle: Sequence[NamespaceView]) -> Iterator[tuple[str, NamespaceView, str]]:
        """Return (ID, namespace, pattern) for each declared pattern. Also includes first-party images that run there
        without a matching pattern. `idle`: namespaces where nothing is verified, whatever the pattern is."""
        for view in self.views:
            if view in idle:
                continue
            # A coverage reads its pattern with the wildcards of admission policies. An image that only
            # `matches_images` matches, such as another spelling, therefore needs its own coverage.
            unmatched = [
                image
                for image in self.images.get(view.name, ())
                if not any(matches(pattern, image) for pattern in self.patterns)
            ]
            patterns = (*(self.patterns or running.get(view.name, ())), *unmatched, *self.apart.get(view.name, ()))
            for pattern in dict.fromkeys(patterns):
                yield f"{self.cluster}/{view.name}|{pattern}", view, pattern

    def _coverage(self, demand: Demand, view: NamespaceView, pattern: str, *, is_idle: bool) -> PatternCoverage:
        coverages = self.coverages_apart if pattern in self.apart.get(view.name, ()) else self.coverages
        covered = coverages[demand].evaluate(view, pattern)
        if covered.near_misses:
            images = {image for image in self.own.get(view.name, ()) if matches(pattern, image)}
            select = self.coverages[demand].select_unverified
            covered.unverified = {form: select(view, images, form) for form in FORMS}
        if is_idle:
            return covered
        if self.elsewhere and any(covered.escapes.values()):
            covered.escapes = {form: None if image else image for form, image in covered.escapes.items()}
            covered.doubts.insert(0, self.elsewhere)
        if self._registry_unknown(pattern):
            covered.escapes = dict.fromkeys(covered.escapes)
            doubt = "Kyverno may use another default registry, because its ConfigMap may be in a file that could not be read"
            covered.doubts.insert(0, doubt)
        return covered

    def attestation_facts(self) -> Iterator[Yielded]:
        """Return which attestations are required for each production namespace and image pattern."""
        at = declared_location(self.context, "production.images", "production.namespaces", "production")
        unrequired = {view.name: self._list_unrequired(view) for view in self.views}
        idle = self.bare or [view for view in self.views if len(unrequired[view.name]) == len(PREDICATES)]
        running = {**self.running, **self._verified_patterns(PREDICATES, idle)}
        unnamed = [view for view in self.views if not self.supposed and view not in idle and not running.get(view.name)]
        partial = [view for view in unnamed if unrequired[view.name]]
        yield from self._missing_patterns("attestation_coverage", running, [*idle, *partial])
        for identity, view, pattern in (*self._pairs(running, idle), *self._all_images([*idle, *partial])):
            coverage = {
                name: self._coverage(name, view, pattern, is_idle=view in (*idle, *partial)) for name in PREDICATES
            }
            for name in set(PREDICATES).difference(unrequired[view.name]) if view in partial else ():
                coverage[name] = _without_pattern(coverage[name])
            for form in FORMS:
                doubtful = next((covered for covered in coverage.values() if covered.escapes[form] is None), None)
                if doubtful is not None:
                    reason = doubt_sentence(doubtful.doubts)
                    yield doubt_gap(f"attestation_coverage.escapes.{form}", identity, reason)
            fact = AttestationCoverage(
                at=at,
                cluster=self.cluster,
                namespace=view.name,
                pattern=pattern,
                covered_by=list(dict.fromkeys(rule for covered in coverage.values() for rule in covered.covered_by)),
                escapes=[
                    Escape(
                        predicate=name,
                        tag=covered.escapes["tag"],
                        digest=covered.escapes["digest"],
                        unverified_tags=covered.unverified.get("tag") or UNSET,
                        unverified_digests=covered.unverified.get("digest") or UNSET,
                    )
                    for name, covered in coverage.items()
                ],
                near_misses=_unique_near_misses(coverage.values()),
            )
            yield identity, fact

    def _list_unrequired(self, view: NamespaceView) -> list[Demand]:
        """Return the attestations that no image needs in a namespace, so that a finding needs no declared pattern."""
        is_evaluated = not self.patterns and self.coverages["signature"].rules
        return [name for name in PREDICATES if is_evaluated and self._is_unprotected(self.coverages[name], view)]

    def _registry_unknown(self, pattern: str) -> bool:
        named_without = not has_registry(pattern) or pattern.startswith((DEFAULT_REGISTRY, "*"))
        hidden = not self.manifests.complete or self.kyverno.installer is not None
        settings = self.kyverno.settings
        return (settings is None or settings.generated == "part") and hidden and named_without

    def exemption_facts(self) -> Iterator[Yielded]:
        """Return one fact for each exemption."""
        for exemption in self.exemptions:
            at = exemption.at
            past, how, doubt = self._past(exemption)
            selects = self._list_selected(exemption) if past else []
            if exemption.claim and selects:
                how = f"`skipImageReferences` exempts {join_quoted(selects)} from verification"
            in_force, dormant = exemption.in_force, exemption.dormant_reason
            if in_force is False and past is None:
                past = []
            elif in_force is None and past == []:
                in_force = False
                dormant = "the exemption may not be active, and it would not exempt any production image"
            if past is None:
                yield doubt_gap("exemption.lets_past", exemption.id, doubt, source=at.source, line=at.line)
            if in_force is None:
                reason = (
                    dormant
                    or "the flags of the controller, which decide whether the exemption is active, could not be read"
                )
                yield doubt_gap("exemption.in_force", exemption.id, reason, source=at.source, line=at.line)
            lifted = (self._lifts(exemption, self.coverages[name], self.views) for name in PREDICATES)
            fact = Exemption(
                at=exemption.at,
                what=exemption.what,
                in_force=in_force,
                dormant_reason=dormant if in_force is False else "",
                lets_past=past,
                how=how,
                moot=past == [] and self._has_no_effect(exemption),
                lifts_attestations=(past != [] and any(lifted)) or UNSET,
                selects=selects or UNSET,
            )
            yield exemption.id, fact

    def _list_selected(self, exemption: PossibleExemption) -> list[str]:
        """Return what an exemption selects, without the skipped patterns that match no production image."""
        names, overlaps = sorted(set(exemption.selects)), self.coverages["signature"].overlaps
        if exemption.claim is None:
            return names
        return [name for name in names if any(overlaps(pattern, name) for pattern in self.patterns or ["*"])] or names

    def _has_no_effect(self, exemption: PossibleExemption) -> bool:
        """Return whether an exemption has no effect because nothing verifies the images that it exempts."""
        lifted = [coverage for coverage in self.coverages.values() if self._lifts(exemption, coverage, self.views)]
        coverages = self.coverages.values()
        idle = [view for view in self.views if all(self._is_unprotected(each, view) for each in lifted or coverages)]
        return bool(idle) and (idle == self.views or any(self._lifts(exemption, each, idle) for each in coverages))

    def _lifts(self, exemption: PossibleExemption, coverage: Coverage, views: list[NamespaceView]) -> bool:
        """Return whether an exemption may apply to one of these rules in one of the namespaces."""
        return any(
            exemption.applies_to(rule, view, operation).high >= SOMETIMES
            for view in views
            for rule in coverage.rules
            if rule.engine == exemption.engine
            for operation in OPERATIONS
        )

    def _past(self, exemption: PossibleExemption) -> tuple[list[str] | None, str, str]:
        if not self.manifests.complete:
            return None, "", "a file that may contain the exempted policies could not be read"
        past: list[str] = []
        for view in self.views:
            for pattern in self.patterns or ["*"]:
                try:
                    admitted = self._lets_past(exemption, view, pattern)
                    if admitted and not self.patterns and not self._admits_every_image(exemption, view):
                        return None, "", NO_IMAGES
                except TooComplex:
                    return None, "", "the image patterns are too numerous or too long to compare"
                if admitted is None:
                    doubt = f"it is unknown which images are verified in namespace `{view.name}`, or which are exempt"
                    return None, "", doubt
                if admitted:
                    past.append(f"{self.cluster}/{view.name}|{pattern}")
        return past, exemption.description if past else "", ""

    def _admits_every_image(self, exemption: PossibleExemption, view: NamespaceView) -> bool:
        """Return whether every image is verified in the namespace and the exemption admits all of them."""
        return exemption.claim is None and not any(self.coverages["signature"].evaluate(view, "*").escapes.values())

    def _lets_past(self, exemption: PossibleExemption, view: NamespaceView, pattern: str) -> bool | None:
        """Return whether an exemption admits images that do not meet any one of the requirements."""
        results = [coverage.admits_unverified(exemption, view, pattern) for coverage in self.coverages.values()]
        return True if True in results else None if None in results else False


def _without_pattern(covered: PatternCoverage) -> PatternCoverage:
    """Return the coverage of all images with unknown escapes, because a policy may omit only those of other publishers."""
    escapes = {form: None if image else image for form, image in covered.escapes.items()}
    return replace(covered, escapes=escapes, near_misses=[], doubts=[NO_IMAGES, *covered.doubts])


def _unique_near_misses(coverages: Iterable[PatternCoverage]) -> list[NearMiss]:
    """Return the near misses for all predicates without duplicates."""
    distinct = {(miss.rule, *miss.reasons): miss for covered in coverages for miss in covered.near_misses}
    return list(distinct.values())[:MAX_NEAR_MISSES]
