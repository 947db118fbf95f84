"""Convert the status of each evaluated resource to a `Result` of the report.

The input has one *row* (`SubjectResult`) for each control, aspect and resource. A row contains the status, the
*failures* that the policy returned, and the indexes of the *gaps* (evidence that could not be read) that affect it.

- A certain failure becomes a `Finding`. For example, "Job `deploy-prod` requires 1 approval, not 2." gets the location
  `prod.yaml:14`, and a fix.
- A gap, an error, and a failure that missing evidence could disprove each become a `Reason` why the result is unknown.
- A required control that was not evaluated has no rows. It gets unknown results.
"""

from collections.abc import Callable, Iterator, Mapping
from functools import cache
from typing import Any, NamedTuple

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.plan_limits import find_limit
from auditor.analysis.questions.identities import remove_lines
from auditor.analysis.shown_names import show_names
from auditor.model.control import Aspect, Control, is_built_in
from auditor.model.evidence import Evidence
from auditor.model.gap import Gap
from auditor.model.place import At, Source
from auditor.model.question import Topic
from auditor.model.record import ORGANIZATION
from auditor.model.report import AskedControl, Finding, Reason, Result
from auditor.model.setting_change import REQUIREMENT_TYPES
from auditor.policy import objects, selection
from auditor.policy.fold import Failure, SubjectResult
from auditor.policy.processes import describe_exclusion
from auditor.policy.run_controls import ControlResults, Evaluation
from auditor.policy.texts import change_text, ci_examples, deployment_text, image_text, plan_text
from auditor.policy.texts.setting_text import SettingCommands
from auditor.readers.text.text_cache import cache_separately
from auditor.words import list_quoted, sentence

_QUOTING_CONTROLS = frozenset({"credentials.not_on_argv", "pipelines.honoured_keys"})
"""Controls whose messages quote an expression because it is the defect."""
_EMPTY: list[Any] = []
"""One list for all results without findings or reasons: in a large audit these are a hundred thousand. Nothing is
added to a report's lists."""


def build_results(
    evidence: Evidence, evaluation: Evaluation, controls: Mapping[str, AskedControl], gaps: list[Gap]
) -> list[Result]:
    """Return the unsorted results of an evaluation. `gaps` is the list that the indexes in its rows refer to."""
    builder = _ResultBuilder(evidence, evaluation, controls)
    with_description = {*evidence.change, *evidence.deployment, *evidence.live.image, *evidence.image}
    results: list[Result] = []
    for entry in evaluation.results:
        for row, waiver in entry.rows:
            if row.status == "pass" and row.subject not in with_description:
                results.append(_build_plain_pass(entry, row, controls[entry.control.id].enforced))
                continue
            result = builder.build(entry, row, waiver)
            if result.findings and result.reasons:
                result = _move_reason_to_doubt(result, gaps)
            results.append(result)
    results += _list_unevaluated_requirements(evidence, evaluation, controls)
    return results


def _build_plain_pass(entry: ControlResults, row: SubjectResult, enforced: bool) -> Result:
    """Return a passed result without a description, which most results are."""
    return Result(
        control=entry.control.id,
        aspect=entry.aspect,
        subject=row.subject,
        container=row.container,
        status="pass",
        enforced=enforced,
        findings=_EMPTY,
        reasons=_EMPTY,
    )


class _Description(NamedTuple):
    """What a result states about its resource."""

    about: str
    """Description in sentences. Empty if there is none."""
    page: str
    """URL of the change or deployment. Empty for other resources."""


class _ResultBuilder:
    """Builds the results that need more than a status, with lookups that all of them share."""

    def __init__(self, evidence: Evidence, evaluation: Evaluation, controls: Mapping[str, AskedControl]) -> None:
        self._evidence = evidence
        self._controls = controls
        self._object_ids = objects.object_ids(evidence, _list_failure_locations(evaluation))
        # Each access to `evidence.sources` decodes the source.
        self._find_source = cache_separately(evidence.sources.get, mebibytes=16)
        self._commands = SettingCommands(evidence, self._find_source)
        self._find_steps = cache(lambda: _find_unread_deployments(evidence))

    def build(self, entry: ControlResults, row: SubjectResult, waiver: int | None) -> Result:
        """Return the result for a row. `waiver` is the index of the waiver that covers it, if there is one."""
        description = self._describe_resource(entry.control, row)
        return Result(
            control=entry.control.id,
            aspect=entry.aspect,
            subject=row.subject,
            container=row.container,
            status="waived" if waiver is not None else row.status,
            enforced=self._controls[entry.control.id].enforced,
            reasons=self._list_reasons(entry.control.id, row) or _EMPTY,
            findings=self._list_findings(entry.control.id, row) or _EMPTY,
            waiver=waiver,
            process=row.process or UNSET,
            about=description.about,
            page=description.page,
        )

    def _list_reasons(self, control_id: str, row: SubjectResult) -> list[Reason]:
        """Return why a row is unknown or has an error."""
        reasons = [Reason(gap=index) for index in row.gaps]
        reasons += [_uncertain_reason(control_id, failure, row, self._find_steps) for failure in row.uncertain]
        if row.error:
            reasons.append(Reason(text=row.error, code="control.error"))
        return reasons

    def _list_findings(self, control_id: str, row: SubjectResult) -> list[Finding]:
        """Return the sorted findings for the certain failures of a row."""
        sources = self._find_sources(row)
        repository = None
        if any(failure.needs for failure in row.failures):  # a fix needs a feature that the GitHub plan may lack
            repository = self._evidence.hosted_repository.get(row.container)
        findings = []
        for failure in sorted(row.failures, key=lambda failure: _rank_failure(failure, sources)):
            finding = self._build_finding(control_id, failure, row, sources)
            finding = self._commands.add_to(finding, row.container)
            findings.append(plan_text.limit_finding(finding, find_limit(repository, failure.needs)))
        return findings

    def _find_sources(self, row: SubjectResult) -> dict[str, Source]:
        """Return the files and responses that the failures of a row point to, by their IDs."""
        source_ids: set[str] = set()
        for failure in row.failures:
            source_ids.update(at.source for at in (failure.at, failure.related, failure.fix_at) if at is not None)
        return {name: source for name in source_ids if (source := self._find_source(name)) is not None}

    def _build_finding(
        self, control_id: str, failure: Failure, row: SubjectResult, sources: Mapping[str, Source]
    ) -> Finding:
        """Return the finding for a failure. If the failure has no fix, the control provides one."""
        fix, example = failure.fix, failure.example
        if not fix:
            fix, example = ci_examples.fix_for_source(self._controls[control_id], sources.get(failure.at.source))
        # Findings with `items` are compared by these. Built-in controls always get them, so a message decides nothing.
        has_items = is_built_in(control_id) or failure.items is not UNSET
        return Finding(
            message=_show_message(control_id, failure, row) + self._describe_related(failure.related, sources),
            at=failure.at,
            risk=failure.risk,
            fix=fix,
            example=example,
            edit=failure.edit or UNSET,
            items=list(failure.items or ()) if has_items else UNSET,
            amount=failure.amount,
            safeguard=failure.safeguard,
            missing=failure.missing or UNSET,
            fix_at=failure.fix_at if failure.fix_at and failure.fix_at != failure.at else UNSET,
            unaccepted=failure.unaccepted or UNSET,
            settings=list(failure.settings) or UNSET,
            object_id=self._find_object(failure.at),
        )

    def _find_object(self, at: At) -> str:
        """Return the ID of the object in a running cluster at a location, "" if there is none."""
        entry = objects.entry(at)
        return self._object_ids.get(entry, "") if entry else ""

    def _describe_related(self, at: At | None, sources: Mapping[str, Source]) -> str:
        """Return a sentence with the second location of a finding, "" if a reader could not open it."""
        if at is None or at.source not in sources:
            return ""
        uri = sources[at.source].uri
        if uri.startswith("kubernetes://"):
            kind_and_name = "/".join(self._find_object(at).split("/")[-2:])
            return f" See `{kind_and_name}`." if kind_and_name else ""
        return f" See `{uri}:{at.line}`." if at.line else f" See `{uri}`."

    def _describe_resource(self, control: Control, row: SubjectResult) -> _Description:
        """Describe a resource whose ID tells a reader little: a merged change, a deployment or an image."""
        evidence, subject = self._evidence, row.subject
        change = evidence.change.get(subject) if subject in evidence.change else None
        deployment = evidence.deployment.get(subject) if subject in evidence.deployment else None
        event = change or deployment
        page = event.page if event is not None else ""
        if row.process:  # the release process of the repository excludes the control
            return _Description(describe_exclusion(control, row.process), page)
        if change is not None:
            return _Description(change_text.describe_change(change), page)
        if deployment is not None:
            return _Description(deployment_text.describe_deployment(deployment), page)
        for images in (evidence.live.image, evidence.image):
            if subject in images:
                return _Description(image_text.describe_image(images[subject]), page)
        return _Description("", page)


def _list_failure_locations(evaluation: Evaluation) -> Iterator[At]:
    for entry in evaluation.results:
        for row, _ in entry.rows:
            for failure in row.failures:
                yield from filter(None, (failure.at, failure.related))


def _find_unread_deployments(evidence: Evidence) -> Mapping[At, Topic]:
    """Return the location of each deployment by an unknown step -> the topic of the question about this step."""
    from auditor.analysis.questions.steps import find_unread_deployments

    return find_unread_deployments(evidence.job, has_tools=bool(evidence.scope.tools))


def _uncertain_reason(
    control_id: str, failure: Failure, row: SubjectResult, find_steps: Callable[[], Mapping[At, Topic]]
) -> Reason:
    """Return the reason for a failure that missing evidence could disprove.

    `find_steps` returns the result of `_find_unread_deployments`.
    """
    text = f"{_show_message(control_id, failure, row)} The result is uncertain, because some evidence is missing."
    if row.gaps:  # the gap has its own location and hint
        return Reason(text=text, code=control_id)
    # A hint has no text to paste, so a fix that refers to such a text cannot be a hint.
    has_example = failure.example or any(setting.type in REQUIREMENT_TYPES for setting in failure.settings)
    return Reason(
        text=text,
        at=failure.at if failure.at.source else UNSET,
        hint=failure.fix if failure.fix and not has_example else UNSET,
        code=control_id,
        values=_list_values(control_id, failure) or UNSET,
        step=find_steps().get(failure.at, UNSET) if "unread waiting" in failure.absent else UNSET,
    )


def _list_values(control_id: str, failure: Failure) -> tuple[str, ...]:
    """Return what the fingerprint of a failure covers: its values, the quoted code in its message, and the evidence that
    is missing. For a custom policy without values, it covers the message."""
    if not (failure.values or is_built_in(control_id)):
        return (remove_lines(failure.message),)
    return (*failure.values, *list_quoted(failure.message), *sorted(set(failure.absent)))


def _rank_failure(failure: Failure, sources: Mapping[str, Source]) -> tuple[bool, str, str, int, int]:
    """Return the key that sorts findings by text and location. Findings in auditor.yaml are last, because their cause
    is usually elsewhere."""
    source = sources.get(failure.at.source)
    is_in_configuration = source is not None and source.kind == "configuration"
    return is_in_configuration, failure.message, failure.at.source, failure.at.line, failure.at.column


def _show_message(control_id: str, failure: Failure, row: SubjectResult) -> str:
    """Return the message of a failure for a report. That of a custom control stays, because it can decide what is worse."""
    is_unchanged = control_id in _QUOTING_CONTROLS or not is_built_in(control_id)
    return failure.message if is_unchanged else show_names(failure.message, row.container)


def _move_reason_to_doubt(result: Result, gaps: list[Gap]) -> Result:
    """Return a failed result without `reasons`, which only unknown results have. Its first reason stays in the field
    `doubt`, which states why the result would be unknown without its findings."""
    reason = result.reasons[0]
    if reason.gap is not None:
        gap = gaps[reason.gap]
        reason = Reason(text=sentence(gap.reason), code=gap.code, hint=gap.hint or UNSET)
    return replace(result, reasons=_EMPTY, doubt=reason)


def _list_unevaluated_requirements(
    evidence: Evidence, evaluation: Evaluation, controls: Mapping[str, AskedControl]
) -> list[Result]:
    """Return unknown results for the controls in `controls.require` of which no aspect was evaluated. If another
    control replaces a required one, that control counts instead."""
    results = []
    for control_id, skipped in evaluation.skipped.items():
        if not selection.is_required(control_id, skipped.values(), evidence.configuration.controls):
            continue
        effective_id = controls[control_id].replaced_by or control_id
        if not any(entry.control.id == effective_id for entry in evaluation.results):
            results += [_build_unevaluated_result(control_id, aspect, skip) for aspect, skip in skipped.items()]
    return results


def _build_unevaluated_result(control_id: str, aspect: Aspect, skip: selection.Skip) -> Result:
    reason = Reason(
        text=f"`controls.require` in auditor.yaml requires this control, but it was not evaluated: {skip.reason}",
        code="control.not-evaluated",
    )
    return Result(
        control=control_id, aspect=aspect, subject="*", container=ORGANIZATION, status="unknown", reasons=[reason]
    )
