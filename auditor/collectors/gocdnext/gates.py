"""Build the facts of approval gates and their label overrides."""

from collections.abc import Iterator

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.questions.identities import build_source_id
from auditor.collectors.gocdnext import Version
from auditor.collectors.gocdnext.context import PipelineContext
from auditor.collectors.gocdnext.pipeline import Approval, Job, LabelOverride, text_of
from auditor.model.facts.pipelines import Gate, QuorumOverride
from auditor.model.gap import Gap, gap_at
from auditor.model.ids import join_id
from auditor.model.question import Topic
from auditor.model.record import Fact


def gate_facts(job: Job, approval: Approval, context: PipelineContext) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the fact of an approval gate and of each label override, with the gaps of unknown values."""
    identity, version, locate = context.job_id(job.name), context.version, context.locate
    if approval.required is None:
        at, reason = locate(approval.required_at or approval.at), "`approval.required` is not an integer."
        hint = "Set `required` to an integer."
        yield gap_at(at, "gate.required", identity, reason, "gate.invalid-required", hint=hint)
    excluded, exclusion = _author_exclusion(approval, version)
    if excluded is None:
        at = locate(approval.author_excluded_at or approval.at)
        reason, hint = "`exclude_pr_author` is neither true nor false.", "Set `exclude_pr_author` to true."
        gap = gap_at(at, "gate.author_excluded", identity, reason, "gate.invalid-exclusion", hint=hint)
        if version != "documented":
            gap = replace(
                gap,
                reason=f"gocdnext {version} files cannot exclude authors from approving.",
                code="gate.unread-groups",
                hint="Set `sources.gocdnext.url` to read the approver groups. `auditor check` does not read the server, so give it an evidence file with `--evidence`.",
                hint_type="source",
                topic=Topic(id=build_source_id("gocdnext"), known=identity, is_hidden=True),
            )
        yield gap
    overrides = {join_id(identity, override.label): override for override in approval.overrides}
    yield (
        identity,
        Gate(
            at=locate(approval.at),
            pipeline=context.identity,
            name=job.name,
            required=approval.required,
            approvers=[name.text for name in approval.approvers],
            has_subjects=bool(approval.subjects) or UNSET,
            groups=[name.text.strip() for name in approval.groups],
            author_excluded=excluded,
            author_exclusion=exclusion,
            timeout=text_of(job.timeout).strip(),
        ),
    )
    yield from _override_facts(approval, overrides, identity, context)


def _override_facts(
    approval: Approval, overrides: dict[str, LabelOverride], gate_id: str, context: PipelineContext
) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield the facts of label overrides by ID, with the gaps of unknown values."""
    applies, locate = approval.overrides_honoured, context.locate
    for override_id, override in overrides.items():
        if override.required is None:
            reason = "The required approvals for this label are not an integer."
            yield gap_at(locate(override.at), "quorum_override.quorum", override_id, reason, "gate.invalid-override")
        if approval.required is None:
            reason = "`approval.required` of the gate is not an integer."
            yield gap_at(locate(approval.at), "quorum_override.base", override_id, reason, "gate.invalid-required")
        if applies is None:
            reason = "The URL of this repository is unknown, so it is unclear which events start the pipeline."
            yield gap_at(
                locate(context.pipeline.at), "quorum_override.applies", override_id, reason, "repository.unknown-url"
            )
        yield (
            override_id,
            QuorumOverride(
                at=locate(override.at),
                gate=gate_id,
                label=override.label,
                quorum=override.required,
                base=approval.required,
                applies=applies,
            ),
        )


def _author_exclusion(approval: Approval, version: Version) -> tuple[bool | None, str]:
    """Return whether the author is excluded from approving, and what the file declares."""
    written = approval.author_excluded_at is not None
    if version == "documented":
        if not written:
            return False, ""
        return approval.author_excluded, "honoured" if approval.author_excluded else ""
    if not written:
        return None, ""
    return False, "" if approval.author_excluded is False else "not honoured"
