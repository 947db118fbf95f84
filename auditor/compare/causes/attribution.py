"""Assign each difference to one cause. If several causes are possible, the cause is `unknown`."""

from collections.abc import Iterator, Sequence
from functools import cached_property
from itertools import islice

from msgspec import Struct

from auditor.compare.causes.confirmations import ConfirmationCauses
from auditor.compare.causes.context import Audits, RuleChange
from auditor.compare.causes.gaps import RESOLVED, ChangedGaps
from auditor.compare.causes.moves import MovedSources
from auditor.compare.causes.origins import Origin, Origins
from auditor.compare.causes.reach import can_change
from auditor.compare.causes.waivers import describe_waiver
from auditor.model.cause import Cause
from auditor.model.comparison import Difference, FactChange
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.gap import Gap
from auditor.model.ids import container_of, prefixes
from auditor.model.place import At
from auditor.model.report import Result, WaiverLine
from auditor.policy import waivers
from auditor.reports.common.shared import page_url
from auditor.sources import readers
from auditor.words import plural

MOST_CANDIDATES = 3
"""Maximum number of possible causes that an unknown cause names."""
UNKNOWN = Cause(kind="unknown", text="The cause is unknown")
Facts = dict[Origin, list[FactChange]]
"""Changed facts by their origin."""
_WAIVERS = "organization/waiver/"


class Case(Struct, frozen=True):
    """A difference with both its results."""

    difference: Difference
    was: Result | None
    now: Result | None


class Explanation(Struct, frozen=True):
    """The cause of one difference."""

    cause: Cause
    """For a file, a setting or an event, its text is only the name."""
    facts: Sequence[FactChange] = ()
    """Changed facts that connect the cause to the result."""
    line: int = 0
    """Line of the change in a file."""


def describe_candidates(names: Sequence[str]) -> Cause:
    """Return an unknown cause that names the first of its possible causes."""
    others = "; or another change" if len(names) > MOST_CANDIDATES else ""
    text = f"{UNKNOWN.text}. Possible causes: {'; '.join(names[:MOST_CANDIDATES])}{others}"
    return Cause(kind="unknown", text=text) if names else UNKNOWN


class Attribution(Struct, frozen=True, dict=True):
    """Finds the cause of each difference."""

    audits: Audits
    rules: list[RuleChange]
    moves: MovedSources
    origins: Origins

    def explain(self, case: Case) -> Explanation:
        """Return the cause of a difference."""
        cause = self._selection(case) or self._by_resource.get(case.difference.subject)
        cause = cause or self._confirmations.explain(case.difference.subject, case.was, case.now)
        cause = cause or self._waiver(case) or self._schedule(case) or self._move(case)
        if cause is not None:
            return Explanation(cause)
        explanation = self._evidence(case)
        cause = self._declaration(case, explanation.cause)
        return explanation if cause is None else Explanation(cause)

    def only_change_in(self, container: str, case: Case) -> Explanation | None:
        """Return the file or setting that changed in a repository, if there is exactly one and the rules are the
        same."""
        origins = self.origins.in_container(container)
        if len(origins) != 1 or self._general_rules:
            return None
        ((origin, fact),) = origins.items()
        return self.origin_cause(origin, case, [fact] if fact else []) if fact or origin.kind == "file" else None

    def rules_reaching(self, case: Case) -> list[RuleChange]:
        """Return the changes of the rules that can change a result."""
        name = case.difference.control
        rules = (*self._general_rules, *self._declarations(case))
        return [
            rule
            for rule in rules
            if name in rule.evaluates or name in rule.selects or (rule.collects and self._may_affect(rule, case))
        ]

    def is_decisive_rule(self, case: Case, cause: Cause) -> bool:
        """Return whether a cause changes the rules for this control, resource or waiver, and not only the facts."""
        name = case.difference.control
        return any(
            rule.cause is cause and (not rule.collects or name in rule.selects or bool(rule.resources))
            for rule in self.rules
        )

    @cached_property
    def _by_waiver(self) -> dict[str, Cause]:
        return {name: rule.cause for rule in self.rules for name in rule.waivers}

    @cached_property
    def _confirmations(self) -> ConfirmationCauses:
        return ConfirmationCauses(self.audits, self._by_waiver)

    @cached_property
    def _by_resource(self) -> dict[str, Cause]:
        return {name: rule.cause for rule in self.rules for name in rule.resources}

    @cached_property
    def _current_waivers(self) -> dict[str, WaiverLine]:
        return {waivers.name(waiver): waiver for waiver in self.audits.new.waivers}

    @cached_property
    def _general_rules(self) -> list[RuleChange]:
        return [rule for rule in self.rules if not rule.waivers and not rule.resources and rule.repositories is None]

    @cached_property
    def _by_repository(self) -> dict[str, list[RuleChange]]:
        """Repository -> the changes of its entry and its process. "" has all of them."""
        rules: dict[str, list[RuleChange]] = {}
        for rule in self.rules:
            for name in ("", *rule.repositories) if rule.repositories else ():
                rules.setdefault(name, []).append(rule)
        return rules

    def _declarations(self, case: Case) -> list[RuleChange]:
        """Return the changes of `services` and `process` that can reach a result."""
        if not self._by_repository:
            return []
        containers = self.audits.new.containers
        name = container_of(case.difference.subject, containers)
        return self._by_repository.get(name if containers.get(name) == "repository" else "", [])

    def _declaration(self, case: Case, other: Cause) -> Cause | None:
        """Return the change of `process` or `services` that explains a result better than `other`. If an edit can also
        explain why a finding ended, the setting takes precedence, so that the edit cannot conceal it."""
        difference, rules, changes = case.difference, self._declarations(case), self.audits.changes
        if not rules or difference.change == "out of period":
            return None
        if other.kind == "file" and changes is not None and changes.added_or_removed(difference.subject):
            return None
        entries = [rule for rule in rules if rule.collects]
        may_hide = any(rule.may_hide for rule in entries)
        process = next((rule for rule in rules if not rule.collects), None)
        if process is not None and difference.control in process.evaluates and (difference.after or not may_hide):
            return process.cause
        is_number = difference.control == PEOPLE_CONTROL
        has_ended = difference.after in {None, "not_applicable"} or (is_number and difference.after != "fail")
        concealing = {"file", "setting", "source"} if difference.before == "fail" else {"file", "setting"}
        if other.kind != "unknown" and not (has_ended and may_hide and other.kind in concealing):
            return None
        if process is not None and (not entries or (difference.before and not has_ended and not is_number)):
            return process.cause
        return entries[0].cause if len(entries) == 1 else None

    def _selection(self, case: Case) -> Cause | None:
        """Return the change that switched the control on or off."""
        name, aspect, _ = case.difference.key
        old, new = (report.controls.get(name) for report in (self.audits.old, self.audits.new))
        was_evaluated, is_evaluated = (control is not None and aspect in control.assessed for control in (old, new))
        causes = [rule.cause for rule in self._general_rules if name in rule.selects]
        if was_evaluated == is_evaluated:
            return causes[0] if causes and case.difference.subject == "*" else None
        skipped = old if is_evaluated else new
        if causes:
            setting = f"`controls.{skipped.excluded_by if skipped else ''}`"
            return next((cause for cause in causes if setting in cause.text), causes[0])
        missing = " ".join(skipped.missing_for(aspect)) if skipped else ""
        sources = [rule.cause for rule in self._general_rules if rule.source and f"sources.{rule.source}" in missing]
        return sources[0] if len(sources) == 1 else None

    def _waiver(self, case: Case) -> Cause | None:
        """Return the change or the expiry of the waiver that covers the result, covered it, or is its resource."""
        difference, was, now = case.difference, case.was, case.now
        if difference.subject.startswith(_WAIVERS):
            name = difference.subject.removeprefix(_WAIVERS)
        elif now is not None and now.waiver is not None:
            name = waivers.name(self.audits.new.waivers[now.waiver])
        elif was is not None and was.waiver is not None and difference.after == "fail":
            name = waivers.name(self.audits.old.waivers[was.waiver])
        else:
            return None
        waiver = self._current_waivers.get(name)
        if waiver is not None and waiver.state == "expired" and waiver.expires >= self.audits.old.as_of[:10]:
            text = f"{describe_waiver(waiver)} expired on {waiver.expires}"
            line = waiver.at.line if waiver.at else 0
            return Cause(kind="time", text=text, file=self.audits.configuration_file, line=line)
        if name in self._by_waiver or waiver is None:
            return self._by_waiver.get(name)
        renamed = next(filter(None, map(self._rename, [waiver.subject, *waiver.subjects, difference.formerly])), None)
        if renamed is not None and (difference.before, difference.after) == ("fail", "waived"):
            text = f"{describe_waiver(waiver)} covers more findings, because {renamed.text}"
            return Cause(kind="waiver", text=text, weakens=True, controls=[difference.control])
        return renamed or next(filter(None, map(self.moves.of_file, [waiver.subject, *waiver.subjects])), None)

    def _rename(self, identity: str) -> Cause | None:
        former = next((prefix for prefix in prefixes(identity) if prefix in self.audits.renamed), None)
        return Cause(kind="move", text=f"`{former}` was renamed to `{self.audits.renamed[former]}`") if former else None

    def _schedule(self, case: Case) -> Cause | None:
        """Return why a control about the scheduled runs changed."""
        if case.difference.subject != "organization/schedule":
            return None
        facts = self.audits.changes.new.schedule if self.audits.changes is not None else {}
        schedule = facts.get(case.difference.subject)
        if schedule is not None and schedule.missed:
            missing = plural(schedule.missed, "scheduled run is", "scheduled runs are")
            return Cause(kind="time", text=f"{missing} missing since run {schedule.number} of {schedule.ran_at[:10]}")
        if case.now is not None and case.now.findings:
            return Cause(kind="time", text=case.now.findings[0].message.removesuffix("."))
        return Cause(kind="time", text="The previous run was on schedule") if case.difference.after == "pass" else None

    def _move(self, case: Case) -> Cause | None:
        """Return the move that made the result unknown, or removed it."""
        if not self.moves.causes:
            return None
        causes = [self.moves.of_gap(gap) for gap in self._gaps(self._new_gaps, case.now, case.was)]
        if case.was is not None and case.difference.after in {None, "not_applicable", "unknown"}:
            sources = [self.audits.old.sources.get(finding.at.source) for finding in case.was.findings]
            if self.audits.changes is not None:
                sources.append(
                    self.audits.changes.fact_source(self.audits.old.controls[case.was.control], case.was.subject)
                )
            causes += [self.moves.of_file(source.uri) for source in sources if source is not None]
        return next(filter(None, causes), None)

    @cached_property
    def _new_gaps(self) -> ChangedGaps:
        return ChangedGaps(self.origins, self.audits.new, self.audits.old)

    @cached_property
    def _resolved_gaps(self) -> ChangedGaps:
        return ChangedGaps(self.origins, self.audits.old, self.audits.new, RESOLVED)

    def _gaps(self, gaps: ChangedGaps, result: Result | None, other: Result | None) -> list[Gap]:
        """Return the changed gaps of one audit that make its result unknown, or explain why it has none."""
        if result is None and other is not None:
            return gaps.hiding(other, gaps.other.controls[other.control])
        return gaps.of_result(result)

    def _evidence(self, case: Case) -> Explanation:
        """Return the changed evidence or rule that explains a result, if there is only one."""
        difference = case.difference
        if difference.change == "out of period":
            return Explanation(self.origin_cause(Origin("time", ""), case, ()).cause)
        evaluating = [rule for rule in self._general_rules if difference.control in rule.evaluates]
        collecting = [rule for rule in self._general_rules if rule.collects and self._may_affect(rule, case)]
        collecting += [rule for rule in self._declarations(case) if rule.collects]
        cause = self._new_gaps.cause(self._gaps(self._new_gaps, case.now, case.was))
        if cause is None and not collecting:
            cause = self._resolved_gaps.cause(self._gaps(self._resolved_gaps, case.was, case.now))
        if cause is not None:
            return Explanation(cause)
        rules, direct = evaluating, self._certain(self._direct_origins(case), collecting)
        if not direct:
            rules = evaluating or collecting
            direct = self._certain(self._group(difference.facts), collecting)
        if not direct and not evaluating:
            direct = self._certain(self._nearby_origins(case), collecting)
        if not direct and not rules:
            direct = self._added_files(case)
        candidates = [Explanation(rule.cause) for rule in rules]
        candidates += [self.origin_cause(origin, case, facts) for origin, facts in direct.items()]
        if len(candidates) == 1:
            return candidates[0]
        names = [
            f"`{entry.cause.text}` changed" if entry.cause.kind in {"file", "setting", "event"} else entry.cause.text
            for entry in candidates
        ]
        if not names:
            return Explanation(self._rename(difference.formerly) or UNKNOWN, self._near_facts(case))
        return Explanation(describe_candidates(names), self._near_facts(case))

    def _may_affect(self, rule: RuleChange, case: Case) -> bool:
        """Return whether a change of the collected facts can reach the control."""
        reports = (self.audits.new, self.audits.old)
        control = next(r.controls[case.difference.control] for r in reports if case.difference.control in r.controls)
        if not rule.source:
            return can_change(rule.cause, control)
        kinds = {kind.partition(".")[0] for names in control.reads.values() for kind in names}
        sources = readers()
        return any(rule.source in sources.get(kind, ()) for kind in kinds)

    def _certain(self, origins: Facts, collecting: list[RuleChange]) -> Facts:
        """Return the origins that changed in the systems, and were not only read for the first or last time."""
        if not any(rule.finds_files for rule in collecting):
            return origins
        return {origin: facts for origin, facts in origins.items() if self._was_edited(origin, facts)}

    def _was_edited(self, origin: Origin, facts: list[FactChange]) -> bool:
        if origin.kind != "file":
            return any(fact.field for fact in facts)
        hashes = self.origins.changed_files[origin.name]
        return all(hashes) or self.audits.checkouts.find_edit(origin.name, *hashes)[1] is not None

    def _near_facts(self, case: Case) -> list[FactChange]:
        """Return the changed facts of the resource, and those at the lines of its findings."""
        result, changes = case.now or case.was, self.audits.changes
        if result is None or changes is None:
            return []
        facts = [fact for fact in case.difference.facts if changes.is_near(fact, result)]
        return facts if facts or (case.was and case.now) else changes.added_or_removed(case.difference.subject)

    def _direct_origins(self, case: Case) -> Facts:
        """Return the origins of the changed facts of the resource. Those that a finding points to take precedence."""
        pointed = set(self._finding_origins(case))
        if self.audits.changes is None:
            return {origin: [] for origin in sorted(pointed)}
        origins = self._group(self._near_facts(case))
        return {origin: facts for origin, facts in origins.items() if origin in pointed} or origins

    def _group(self, facts: Sequence[FactChange]) -> Facts:
        """Return facts by their origin. Facts of a server that belong to another one have the same origin."""
        origins: Facts = {}
        for fact in sorted(facts, key=lambda fact: len(fact.id)):
            if (origin := self.origins.of_fact(fact)) is not None:
                parents = (Origin(origin.kind, name) for name in prefixes(origin.name) if origin.kind != "file")
                origins.setdefault(next((parent for parent in parents if parent in origins), origin), []).append(fact)
        return origins

    def _finding_origins(self, case: Case) -> Iterator[Origin]:
        for result, report in ((case.now, self.audits.new), (case.was, self.audits.old)):
            for finding in result.findings if result is not None else ():
                if (origin := self.origins.of_source(report.sources.get(finding.at.source))) is not None:
                    yield origin

    def _added_files(self, case: Case) -> Facts:
        """Return the added or removed files that the findings of a result point to."""
        origins = sorted(set(self._finding_origins(case)))
        return {origin: [] for origin in origins if not all(self.origins.changed_files[origin.name])}

    def _nearby_origins(self, case: Case) -> Facts:
        """Return the files and settings that changed in the same repository or cluster, if the control reads changed
        facts that follow from something other than their own source."""
        result = case.now or case.was
        if result is None or not case.difference.facts:
            return {}
        nearby = islice(self.origins.in_container(result.container).items(), MOST_CANDIDATES + 1)
        return {origin: [fact] if fact else case.difference.facts for origin, fact in nearby}

    def origin_cause(self, origin: Origin, case: Case, facts: Sequence[FactChange]) -> Explanation:
        """Return a changed file, setting or event as the cause of a difference."""
        new = self.audits.new
        if origin.kind == "time":
            return Explanation(
                Cause(kind="time", text="Time passed, so evidence is older or outside the audit period"), facts
            )
        locations = [fact.at for fact in facts if fact.at is not None]
        if origin.kind != "file":
            page = case.now.page if origin.kind == "event" and case.now and case.now.subject == origin.name else ""
            link = page or (page_url(new, At(source=locations[0].source)) if locations else "")
            return Explanation(Cause(kind=origin.kind, text=origin.name, link=link), facts)
        locations += [finding.at for finding in case.now.findings] if case.now is not None else []
        lines = [at.line for at in locations if at.source in new.sources and new.sources[at.source].uri == origin.name]
        changes, hashes = self.audits.changes, self.origins.changed_files[origin.name]
        words = {word for fact in facts for word in changes.changed_words(fact)} if changes is not None else ()
        line, commit = self.audits.checkouts.find_edit(origin.name, *hashes, lines, words)
        cause = Cause(kind="file", text=origin.name, file=origin.name, commit=commit)
        return Explanation(cause, facts, line or next(iter(lines), 0))
