"""Find the essential parts whose evidence a proposed change removes, while their service still deploys.

A passed result that ends with its file is no difference. Only the table of services shows that it is still needed.
"""

from collections.abc import Collection, Iterator, Mapping
from functools import cached_property

from auditor.analysis.readiness.controllers import Controller, Controllers
from auditor.analysis.readiness.footprint import Footprint
from auditor.analysis.readiness.inventory import Inventory
from auditor.analysis.readiness.services import Services
from auditor.analysis.vocabulary.controllers import CONTROLLERS
from auditor.compare.facts import Changes, rename_id
from auditor.compare.marks import ChangedCell, find_changed_cells
from auditor.model.comparison import Difference, LostEvidence
from auditor.model.control import PARTS, PREREQUISITE_FAMILIES, Key, Part
from auditor.model.evidence import KINDS, Evidence
from auditor.model.facts.organization import CONFIRMATIONS
from auditor.model.ids import container_of, resource_id
from auditor.model.place import At, Source
from auditor.model.readiness import PartState
from auditor.model.record import group_by
from auditor.model.report import Report, Result, WaiverLine
from auditor.policy import waivers
from auditor.policy.verdict import affects_exit_code

_UNPROVEN: frozenset[PartState] = frozenset({"unknown", "unread", "unavailable"})
_COUNTED: dict[Part, str] = {"migrations_evaluated": "migration"}
"""Part -> the fact type that proves it, even if its control has no result."""
UNUSED = frozenset({"matches nothing", "not judged"})
"""States of a waiver with valid names, reason and date, whose control has no result for its resource."""


def _list_unmatched(report: Report) -> set[str]:
    """Return the IDs of the waivers and confirmations without a resource or a question in this report."""
    return {f"organization/waiver/{waivers.name(each)}" for each in report.waivers if each.state in UNUSED} | {
        CONFIRMATIONS + each.question for each in report.confirmations if each.state in UNUSED
    }


def _deploys(footprint: Footprint, prerequisite: str) -> bool:
    """Return whether a service may change production in a way that needs a prerequisite."""
    jobs = footprint.deploying_jobs or (prerequisite == "migrations" and footprint.migrating_jobs)
    return bool(jobs or footprint.is_synced or footprint.other_systems or footprint.has_unread_deployment)


def _list_users(evidence: Evidence) -> Iterator[tuple[Controller, str, str]]:
    """Yield the controller, the essential control and the ID of each policy that verifies images, and of each rollout."""
    for identity, policy in evidence.admission_policy.items():
        if policy.verifies:
            cluster = container_of(identity, evidence.containers)
            yield Controller(cluster, policy.engine), "signatures.admission_policy", identity
    for identity, rollout in evidence.rollout.items():
        if not (chart := evidence.chart.get(rollout.chart)) or chart.production is not False:
            cluster = "" if rollout.chart else container_of(identity, evidence.containers)
            name = next(name for name, each in CONTROLLERS.items() if each.rollout_engine == rollout.engine)
            yield Controller(cluster, name), "rollouts.canary_steps", resource_id(identity)


class Losses:
    """The lost evidence between two reports with the same rules."""

    def __init__(self, old: Report, new: Report, renamed: Mapping[str, str], changes: Changes) -> None:
        self._old, self._new, self._renamed, self._changes = old, new, renamed, changes
        self._files: dict[str, list[str]] = {}

    def find(self, blocking: Collection[Key]) -> list[LostEvidence]:
        """Return the losses, the regressions first. `blocking`: the results that already fail the check. If one of them
        is essential for a prerequisite, it states the cause, and the losses of this prerequisite are left out."""
        found: list[LostEvidence] = []
        for cell in find_changed_cells(self._old, self._new, self._renamed):
            keys = [self._rename(self._old.results[index]) for index in cell.was.results]
            keys += [self._new.results[index].key for index in cell.now.results]
            if not any(key in blocking and self._new.controls[key[0]].essential for key in keys):
                found += self._find_in_cell(cell)
        return sorted([*found, *self._find_uninstalled()], key=lambda loss: not loss.regression)

    def without_used_waivers(self, differences: list[Difference], losses: list[LostEvidence]) -> list[Difference]:
        """Return the differences without those of a waiver that accepts a loss, and therefore loses its resource. A
        waiver or confirmation that matches nothing on both sides can be for a repository that the check does not read."""
        used = {
            f"organization/waiver/{waivers.name(waiver)}"
            for loss in losses
            for subject in loss.subjects
            for waiver in self._find_waivers(loss.control, subject)
        }
        ignored = used | (_list_unmatched(self._old) & _list_unmatched(self._new))
        return [difference for difference in differences if difference.subject not in ignored]

    def _find_uninstalled(self) -> Iterator[LostEvidence]:
        """Yield a loss for each part that still passes, although the change removes the installation of its controller.
        Without a passed result, the remaining policies and rollouts of the controller stand for the part.
        It belongs to the cluster if no service of the audit uses the resources."""
        old, new = self._changes.old, self._changes.new
        if all(
            {each.controller for each in fact.installations or ()}
            <= {each.controller for each in (name in new.cluster and new.cluster[name].installations) or ()}
            for name, fact in old.cluster.items()
        ):
            return
        before, after = Controllers(old, self._old.controls), Controllers(new, self._new.controls)
        rows = self._new.readiness.shown if self._new.readiness else []
        services = {i: row.name for row in reversed(rows) for cell in row.prerequisites.values() for i in cell.results}
        lost: dict[tuple[str, str, Controller, At], list[str]] = {}
        for index, result in enumerate(self._new.results):
            is_proof = result.status == "pass" and self._new.controls[result.control].essential
            for controller in sorted(after.find_needed(result)) if is_proof and result.aspect == "design" else ():
                if (at := before.find_installation(controller)) and not after.find_installation(controller):
                    key = services.get(index, result.container), result.control, controller, at
                    lost.setdefault(key, []).append(result.subject)
        reported = {controller for _, _, controller, _ in lost}
        for controller, control, subject in _list_users(new):
            at = None if controller in reported else before.find_installation(controller)
            if at and control in self._new.controls and not after.find_installation(controller):
                lost.setdefault((container_of(subject, new.containers), control, controller, at), []).append(subject)
        for (service, control, controller, at), subjects in lost.items():
            part = next(iter(self._new.controls[control].essential or ()))
            source = self._old.sources.get(at.source) or old.sources[at.source]
            is_waived = all(self._find_waivers(control, subject) for subject in subjects)
            yield LostEvidence(
                service=service,
                prerequisite=PREREQUISITE_FAMILIES[PARTS[part]],
                part=part,
                control=control,
                subjects=subjects,
                files=[source.uri],
                controller=controller.title,
                reason=f"No source installs {controller.title} in each production cluster after the change. "
                f"Before, `{source.uri}:{at.line}` did.",
                next_step=controller.step,
                waived=is_waived,
                regression=not is_waived and affects_exit_code(control, self._new, is_unknown=True),
            )

    def _rename(self, result: Result) -> Key:
        return result.control, result.aspect, rename_id(result.subject, self._renamed)

    def _find_in_cell(self, cell: ChangedCell) -> Iterator[LostEvidence]:
        """Yield the losses of a cell. A part that keeps all its passed results lost nothing: it needs more evidence,
        such as that of an added image."""
        current = (self._new.results[index] for index in cell.now.results)
        kept = {result.key for result in current if result.status == "pass"}
        for part, state in cell.now.parts.items():
            if cell.was.parts.get(part) != "pass" or state not in _UNPROVEN:
                continue
            controls = [name for name, control in self._old.controls.items() if part in (control.essential or ())]
            proofs = [one for index in cell.was.results if (one := self._old.results[index]).control in controls]
            lost = group_by((one for one in proofs if self._rename(one) not in kept), lambda one: one.control)
            subjects = {name: sorted({one.subject for one in results}) for name, results in lost.items()}
            if not proofs and state == "unread":  # the part passed because its files were read
                subjects = {name: [cell.service.partition(":")[0]] for name in controls}
            if subjects and not self._is_retired(cell):
                losses = (self._describe(cell, part, *pair) for pair in subjects.items())
                yield min(losses, key=lambda loss: (not loss.waived, not loss.regression, len(loss.subjects)))

    def _is_retired(self, cell: ChangedCell) -> bool:
        """Return whether the change also removes the last deployment. A repository that still publishes a release
        remains a service."""
        was, now = self._footprints[0].get(cell.former_name), self._footprints[1].get(cell.service)
        return bool(was and now and _deploys(was, cell.prerequisite) and not _deploys(now, cell.prerequisite))

    @cached_property
    def _footprints(self) -> list[dict[str, Footprint]]:
        sides = ((self._changes.old, self._old), (self._changes.new, self._new))
        return [Services(Inventory(evidence, report.sources), evidence).footprints for evidence, report in sides]

    def _describe(self, cell: ChangedCell, part: Part, control: str, subjects: list[str]) -> LostEvidence:
        is_waived = all(self._find_waivers(control, subject) for subject in subjects)
        is_explained = cell.now.mark != "fail" and cell.now.reason != cell.was.reason
        return LostEvidence(
            service=cell.service,
            prerequisite=cell.prerequisite,
            part=part,
            control=control,
            subjects=subjects,
            files=self._find_files(control),
            reason=cell.now.reason * is_explained,
            next_step=cell.now.next_step * is_explained,
            waived=is_waived,
            regression=not is_waived and affects_exit_code(control, self._new, is_unknown=True),
        )

    def _find_waivers(self, control: str, subject: str) -> list[WaiverLine]:
        """Return the valid waivers of a resource before the change."""
        return [
            waiver
            for waiver in self._old.waivers
            if waiver.control == control and waiver.state in waivers.SOUND | UNUSED
            if waivers.matches(waiver, subject)
        ]

    def _find_files(self, control: str) -> list[str]:
        """Return the dropped files of the collectors whose facts a control reads."""
        if control not in self._files:
            info = self._old.controls[control]
            kinds = {name.partition(".")[0] for names in info.reads.values() for name in names}
            kinds.update(_COUNTED[part] for part in info.essential or () if part in _COUNTED)
            names = {
                fact.at.source for kind in kinds & KINDS.keys() for fact in getattr(self._changes.old, kind).values()
            }
            collectors = {source.collector for name in names if (source := self._changes.old.sources.get(name))}
            self._files[control] = sorted({one.uri for one in self._dropped_files if one.collector in collectors})
        return self._files[control]

    @cached_property
    def _dropped_files(self) -> list[Source]:
        """The files that only the older report has read, under any name."""
        read = {(one.collector, key) for one in self._new.sources.values() for key in (one.uri, one.sha256)}
        return [
            one
            for one in self._old.sources.values()
            if one.kind == "file" and one.sha256
            if read.isdisjoint({(one.collector, one.uri), (one.collector, one.sha256)})
        ]
