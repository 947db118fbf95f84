"""Decide which changes since the previous run need a notification, and describe them: one line for each problem,
each new question, and each cause of other changes."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import cached_property
from typing import Literal

from msgspec import UNSET, Struct, UnsetType
from msgspec.structs import replace

from auditor.analysis.questions import accepted_bypasses
from auditor.api.notify.cleaning import MAX_SENTENCE, clean_text, valid_link
from auditor.model.cause import RULE_KINDS, Cause
from auditor.model.comparison import FAILING, Difference
from auditor.model.control import PEOPLE_CONTROL, SCHEDULE_CONTROL, SEVERITIES, Key
from auditor.model.notification import CauseLine, Effect, ProblemChange, QuestionLine, ResultLine
from auditor.model.report import Report, Result, needs_unconfigured_source
from auditor.reports.common import assumptions, changes, questions, shared
from auditor.reports.common.problems import list_problems
from auditor.words import and_more, plural

UNDETERMINED = frozenset({"unknown", "error"})
Outcome = Literal[
    "new", "worse", "unknown", "not evaluated", "hidden", "accepted", "fixed", "known", "continues", "detected",
    "undetected", "doubted",
]  # fmt: skip
"""Only another version of `auditor` causes `detected`, `undetected` and `doubted` (newly unknown)."""
_WORDS: dict[Outcome, tuple[str, str]] = {
    "new": ("new finding", "new findings"),
    "worse": ("worse finding", "worse findings"),
    "unknown": ("result is now unknown", "results are now unknown"),
    "not evaluated": ("control is no longer fully evaluated", "controls are no longer fully evaluated"),
    "hidden": ("new finding is waived", "new findings are waived"),
    "accepted": ("finding no longer fails the audit", "findings no longer fail the audit"),
    "fixed": ("fixed finding", "fixed findings"),
    "known": ("unknown result is resolved", "unknown results are resolved"),
    "continues": ("earlier finding still exists", "earlier findings still exist"),
    "detected": ("finding is newly detected by this version", "findings are newly detected by this version"),
    "undetected": ("finding is not detected by this version", "findings are not detected by this version"),
    "doubted": ("result is unknown to this version", "results are unknown to this version"),
}
_EFFECTS: dict[Effect, set[Outcome]] = {
    "findings": {"new", "worse"},
    "evidence lost": {"unknown", "not evaluated"},
    "resolved": {"fixed", "known"},
}


class Earlier(Struct, frozen=True):
    """What earlier runs add to the comparison with the previous run."""

    weakened: Sequence[Cause] = ()
    """Changes that weakened the rules."""
    findings: Collection[Key] = ()
    """Current findings that already existed before their evidence was lost."""


class _Topic(Struct, frozen=True):
    """A problem or a question with its changed results, the most severe first."""

    subject: ProblemChange | questions.Numbered
    differences: list[Difference]


class Changes(Struct, frozen=True, dict=True):
    """The changes of a report since the previous run."""

    report: Report
    earlier: Earlier = Earlier()

    @cached_property
    def differences(self) -> list[Difference]:
        """Differences of the controls that are not advice, the most severe first."""
        controls = self.report.controls
        differences = [
            difference
            for difference in (self.report.comparison.differences if self.report.comparison is not None else ())
            if difference.control not in controls or controls[difference.control].enforced
        ]
        severities = {name: SEVERITIES.index(control.severity) for name, control in controls.items()}
        return sorted(differences, key=lambda entry: (-severities.get(entry.control, 0), entry.control, entry.subject))

    @cached_property
    def _causes(self) -> list[Cause]:
        causes = self.report.comparison.causes if self.report.comparison is not None else []
        return [cause for cause in causes if cause.kind != "unknown" or cause.upgrade]

    @cached_property
    def _results(self) -> dict[Key, Result]:
        return changes.results_by_key(self.report)

    @cached_property
    def _questions(self) -> dict[Key, list[questions.Numbered]]:
        return questions.group_by_result(self.report)

    @cached_property
    def _newly_unknown_controls(self) -> set[str]:
        return {difference.control for difference in self.differences if difference.change == "newly unknown"}

    @cached_property
    def _cause_of(self) -> dict[Key, Cause]:
        return {key: cause for cause in self._causes for key in cause.results}

    @cached_property
    def _ranks(self) -> dict[Key, int]:
        return {difference.key: rank for rank, difference in enumerate(self.differences)}

    @cached_property
    def _outcomes(self) -> dict[Key, Outcome]:
        return {
            difference.key: outcome
            for difference in self.differences
            if difference.control != SCHEDULE_CONTROL  # its findings repeat another notification
            and (outcome := self._classify(difference, self._cause_of.get(difference.key))) is not None
        }

    def _classify(self, difference: Difference, cause: Cause | None) -> Outcome | None:
        """Return what a difference means for the reader. None if it needs no notification."""
        if difference.upgrade == "only":
            return _classify_upgrade(difference)
        if difference.change in FAILING:
            if difference.key in self.earlier.findings:
                return "continues"
            return "worse" if difference.change == "worse" else "new"
        if difference.change == "newly unknown":
            result = self._results.get(difference.key)
            is_expected = difference.before is None and result and needs_unconfigured_source(result, self.report.gaps)
            return None if is_expected else "unknown"
        if difference.change in {"no longer judged", "newly not assessed"}:
            if cause is not None and cause.declaration and cause.weakens and difference.before == "fail":
                return "accepted"
            is_selection = cause is not None and cause.kind == "selection" and cause.weakens
            return None if is_selection else "not evaluated"  # such a cause names the number of controls itself
        if difference.change in {"waived", "accepted"}:
            return "accepted" if difference.before == "fail" else "hidden"
        if difference.change in {"fixed", "gone", "now known"}:
            return self._classify_improvement(difference, cause)
        return None

    def _classify_improvement(self, difference: Difference, cause: Cause | None) -> Outcome | None:
        """A finding is not fixed if the rules accept it, its event left the audit period, or its file is unreadable."""
        kind = cause.kind if cause is not None else None
        if cause is not None and cause.weakens:
            return "accepted" if difference.before == "fail" else None
        if difference.change == "gone" and (difference.control in self._newly_unknown_controls or kind == "move"):
            return None
        has_aged = difference.change == "gone" or (difference.change == "fixed" and kind in {"time", None})
        if difference.aspect == "operation" and kind != "source" and has_aged:
            return None
        return "known" if difference.before in UNDETERMINED else "fixed"

    def _take(self, keys: Iterable[Key], remaining: set[Key]) -> list[Difference]:
        """Remove keys from `remaining`, and return their differences, the most severe first."""
        taken = remaining.intersection(keys)
        remaining -= taken
        return [self.differences[rank] for rank in sorted(self._ranks[key] for key in taken)]

    def _select(self, outcomes: Collection[Outcome]) -> set[Key]:
        return {key for key, outcome in self._outcomes.items() if outcome in outcomes}

    @cached_property
    def _problems(self) -> list[_Topic]:
        """The problems with new or worse findings, the most severe first."""
        report, remaining, topics = self.report, self._select(_EFFECTS["findings"]), []
        for problem in list_problems(report) if remaining else ():
            if not (own := self._take((result.key for result in problem.results), remaining)):
                continue
            lead = problem.result.key
            own.sort(key=lambda each: (-SEVERITIES.index(report.controls[each.control].severity), each.key != lead))
            states = [each for each in problem.results if each.control != PEOPLE_CONTROL] or problem.results
            is_new = all(self._outcomes.get(each.key) == "new" for each in states if each.aspect != "operation")
            topics.append(_Topic(ProblemChange(id=problem.id, change="new" if is_new else "worse"), own))
        return sorted(topics, key=lambda topic: self._ranks[topic.differences[0].key])

    @cached_property
    def _new_questions(self) -> list[_Topic]:
        """The new open questions, each with the results that became unknown."""
        keys = {name: each.key for each in self.differences if each.is_regression for name in each.questions or ()}
        remaining, topics = self._select({"unknown"}), []
        for each in questions.number(self.report) if keys else ():
            if each.question.id in keys:
                own = [keys[each.question.id], *(self.report.results[index].key for index in each.question.results)]
                topics.append(_Topic(each, self._take(own, remaining)))
        return topics

    def lines(self) -> Iterator[CauseLine]:
        """Yield a line for each problem, each new question, and each cause of other changes, in this order."""
        topics = [*self._problems, *self._new_questions]
        remaining = self._outcomes.keys() - {each.key for topic in topics for each in topic.differences}
        named: set[int] = set()
        for topic in topics:
            causes = {id(cause): cause for each in topic.differences if (cause := self._cause_of.get(each.key))}
            cause, others = next(iter(causes.values()), None), []
            if cause is not None and not cause.weakens:
                named.add(id(cause))
                others = self._take(cause.results, remaining)
            yield self._topic_line(topic, cause, others, len(causes) - 1)
        groups: list[tuple[Cause | None, list[Difference]]] = [
            (cause, self._take(cause.results, remaining)) for cause in self._causes if id(cause) not in named
        ]
        groups += [(None, self._take(self._select(outcomes), remaining)) for outcomes in _EFFECTS.values()]
        groups.sort(key=lambda group: self._ranks[group[1][0].key] if group[1] else len(self._ranks))
        for cause, differences in groups:
            if effect := self._effect(cause, self._count(differences)):
                yield self._line(effect, cause, differences)

    def _topic_line(self, topic: _Topic, cause: Cause | None, others: list[Difference], further: int) -> CauseLine:
        """`others`: the remaining results of the cause. `further`: the number of the topic's other causes."""
        subject, differences = topic.subject, [*topic.differences, *others]
        if isinstance(subject, ProblemChange):
            line = self._line("findings", cause, differences)
            more = f", from this and {plural(further, 'other change')}" if further > 0 else ""
            return replace(line, problem=subject, impact=line.impact + more)
        question = QuestionLine(
            id=clean_text(subject.question.id, MAX_SENTENCE), text=clean_text(subject.question.text, MAX_SENTENCE)
        )
        line = self._line("evidence lost", cause, differences)
        fix = (cause.fix if cause else "") or _describe_answer(subject)
        return replace(line, question=question, text=line.text if cause else "", fix=fix)

    def _line(self, effect: Effect, cause: Cause | None, differences: list[Difference]) -> CauseLine:
        counts = self._count(differences)
        findings = (
            entry for entry in differences if self._outcomes[entry.key] in {"new", "worse", "hidden", "detected"}
        )
        worst = next(map(self.result_line, findings), None)
        assumption = describe_systems(
            self.report, [each.subject for each in differences if each.control == PEOPLE_CONTROL]
        )
        answer = self._describe_question(differences)
        if cause is None:
            text = self._describe_results(differences) if differences and not worst else ""
            impact = "" if worst and len(differences) == 1 else _describe(counts)
            return CauseLine(effect=effect, text=text, impact=impact, worst=worst, fix=answer, assumption=assumption)
        is_about_file = bool(cause.file) and any(entry.subject.endswith(cause.file) for entry in differences)
        is_recovery = is_about_file and effect == "resolved" and "fixed" not in counts
        return CauseLine(
            effect=effect,
            kind=cause.kind,
            text=f"`{cause.file}` can be evaluated again" if is_recovery else cause.text,
            upgrade=cause.upgrade,
            impact=_describe(counts),
            worst=worst,
            file=cause.file,
            line=cause.line,
            commit=cause.commit,
            link=cause.link,
            fix=cause.fix or answer,
            assumption=assumption,
        )

    def _describe_question(self, differences: list[Difference]) -> str:
        """Return the first open question of the results that became unknown, with its best answer. Empty without one."""
        keys = (each.key for each in differences if self._outcomes[each.key] == "unknown")
        numbered = (each for key in keys for each in self._questions.get(key, ()) if each.question.state == "open")
        return next(map(_describe_answer, numbered), "")

    def _effect(self, cause: Cause | None, counts: Counter[Outcome]) -> Effect | None:
        if cause is not None and cause.upgrade == "only":
            return "rules weakened" if "undetected" in counts else "new build"
        if cause is not None and cause.weakens:
            return "rules weakened"
        effect = next((effect for effect, outcomes in _EFFECTS.items() if not outcomes.isdisjoint(counts)), None)
        if effect is not None or cause is None:
            return effect
        return "resolved" if self._restores_rules(cause) else None

    def _restores_rules(self, cause: Cause) -> bool:
        """Return whether a cause tightens a rule that an earlier run weakened."""
        if cause.kind not in RULE_KINDS - {"policy"} or (cause.kind == "waiver" and cause.edit != "removal"):
            return False
        return any(
            old.kind == cause.kind
            and (old.declaration or old.setting) == (cause.declaration or cause.setting)
            and (not old.controls or not cause.controls or set(old.controls) & set(cause.controls))
            for old in self.earlier.weakened
        )

    def _describe_results(self, differences: list[Difference]) -> str:
        first = differences[0]
        name = f"`{first.control}`" + (f" for `{first.subject}`" if first.subject != "*" else "")
        return name + and_more(len(differences) - 1)

    def _count(self, differences: Sequence[Difference]) -> Counter[Outcome]:
        counts = Counter(self._outcomes[difference.key] for difference in differences)
        if "not evaluated" in counts:
            controls = {entry.control for entry in differences if self._outcomes[entry.key] == "not evaluated"}
            counts["not evaluated"] = len(controls)
        return counts

    def describe_totals(self) -> str:
        """Return the numbers of problems, questions and other changed results, such as `1 new problem, 3 fixed findings`."""
        covered = {each.key for topic in (*self._problems, *self._new_questions) for each in topic.differences}
        counts = self._count(self._take(self._outcomes, self._outcomes.keys() - covered))
        del counts["continues"], counts["accepted"], counts["undetected"], counts["doubted"]
        topics = Counter(
            f"{topic.subject.change} problem" if isinstance(topic.subject, ProblemChange) else "new question"
            for topic in (*self._problems, *self._new_questions)
        )
        return ", ".join(filter(None, [*(plural(topics[name], name) for name in sorted(topics)), _describe(counts)]))

    def result_line(self, difference: Difference) -> ResultLine:
        """Return a new or worse finding."""
        report, result = self.report, self._results.get(difference.key)
        control = report.controls[difference.control]
        findings = changes.with_new_findings(result, difference).findings if result is not None else []
        links = [result.page if result is not None else "", *(shared.page_url(report, entry.at) for entry in findings)]
        return ResultLine(
            change=difference.change,
            severity=control.severity,
            control=clean_text(difference.control),
            title=clean_text(control.title),
            risk=clean_text(shared.headline(report, result) if result is not None else control.risk or control.title),
            subject=clean_text(difference.subject),
            link=valid_link(next(filter(None, links), "")),
            aspect=difference.aspect,
            upgrade=difference.upgrade,
        )


def _classify_upgrade(difference: Difference) -> Outcome | None:
    """Return what a difference means that only another version causes: never a regression or a fix."""
    if difference.change in FAILING:
        return "detected"
    if difference.change == "newly unknown":
        return "doubted"
    return "undetected" if difference.before == "fail" and difference.after != "fail" else None


def describe_systems(report: Report, names: Sequence[str]) -> str | UnsetType:
    """Return what the numbers of people of these services assume about other systems, and their accepted bypasses."""
    text = assumptions.describe_systems(report.services[name] for name in names if name in report.services)
    text = " ".join([*accepted_bypasses.describe_services(report, names), text]).strip()
    return clean_text(text, 2 * MAX_SENTENCE) or UNSET


def _describe_answer(numbered: questions.Numbered) -> str:
    answers = numbered.question.answers[:1]
    paste = ["The report has the text to paste." for each in answers if each.example]
    return " ".join([f"Open question {numbered.short_id}.", *(each.text for each in answers), *paste])


def _describe(counts: Counter[Outcome]) -> str:
    return ", ".join(plural(counts[outcome], *words) for outcome, words in _WORDS.items() if counts[outcome])
