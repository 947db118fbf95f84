"""Evidence that could not be read."""

from typing import Any, Literal

from msgspec import UNSET, UnsetType

from auditor.model.place import At
from auditor.model.question import AnswerType, Topic
from auditor.model.record import Record


class Gap(Record, frozen=True):
    """Evidence that could not be read, with the reason."""

    kind: str
    """Fact type (`gate`), or a field of one (`gate.author_excluded`)."""
    path: str
    """ID of the fact. If facts may be missing completely, the ID of their folder, repository or cluster."""
    reason: str
    """Reason, as a sentence. Its words can change in each version."""
    code: str
    """Stable name of the reason, such as `helm.missing-dependency`."""
    values: tuple[str, ...] = ()
    """The names and refs that the reason quotes. A confirmation lapses if they or the code change."""
    source: str = ""
    """ID of the source. Empty if there is none."""
    line: int = 0
    """Line in the source. 0 if unknown."""
    hint: str = ""
    """What to do about it, as an instruction. Empty if there is nothing to do."""
    hint_type: AnswerType | UnsetType = UNSET
    """What the hint needs, as in an answer. If it is missing, a file needs an edit, and a server a permission."""
    origin: Literal["file", "live", "history", "any"] = "file"
    """Evidence that is incomplete: configuration files, live systems, past activity, or any of them."""
    unsupported: bool = False
    """Whether the reason is that `auditor` does not support a language or product. Earlier runs did not have this
    evidence either."""
    unapplied: bool = False
    """Whether everything in `path` was read, but is rejected by the product that uses it, so that a different
    configuration is in effect. Such facts can cause findings, but no passed results."""
    unconfigured: bool = False
    """Whether the evidence is on a server that `auditor.yaml` does not configure as a source. Results that are unknown
    only for this reason do not affect the exit code."""
    transient: bool | UnsetType = UNSET
    """`true` if a later run can read the evidence: a server failed or limited the rate, or the token lost a permission.
    Such a gap is never assumed, confirmed or reported as fixed. Missing otherwise."""
    permitted_until: str | UnsetType = UNSET
    """For a permission that the token lost: the time of the last run that had it (RFC 3339)."""
    cause: Literal["internal_error", "deleted_account"] | UnsetType = UNSET
    """`internal_error`: the cause is a fault of `auditor`, which no one can confirm. `deleted_account`: GitHub no
    longer shows who approved a change. Missing for all other causes."""
    derived: bool | UnsetType = UNSET
    """`true` if the reason states a consequence of another gap, whose code and values it repeats. With the same hint and
    container, both are one question. Missing otherwise."""
    controlled_namespaces: tuple[str, ...] | UnsetType = UNSET
    """For the type `rollout`: the only namespaces in which the missing facts can control a Deployment that was read.
    Missing if they can do so in any namespace."""
    in_cluster: Literal["unread", "read"] | UnsetType = UNSET
    """For a gap in files that a running cluster answers. `unread`: the cluster has the objects of a chart, base or plugin
    that was not read; `read`: the cluster was read, and its results replace those that this gap makes unknown."""
    topic: Topic | UnsetType = UNSET
    """Question that the gap belongs to. Missing if `kind` and `path` identify it."""


def gap_at(at: At, kind: str, path: str, reason: str, code: str, **fields: Any) -> Gap:
    """Return a gap with the source and line of a location."""
    return Gap(kind, path, reason, code, source=at.source, line=at.line, **fields)


def inherit_cause(cause: Gap, *values: str) -> dict[str, Any]:
    """Return the fields for a gap that repeats the reason and the hint of another. `values`: the names that it adds."""
    return {"code": cause.code, "values": (*cause.values, *values), "hint_type": cause.hint_type}


UNUSABLE_EVIDENCE = "earlier-evidence.unusable"
"""Code of the gaps that replace an earlier evidence document which is no longer used."""
JOB_QUESTIONS = frozenset({"job.touches", "job.touches.namespace", "job.touches.production"})
"""The kinds of gaps that can leave it unknown whether a job changes production."""
_SEPARATE_FIELDS = frozenset(
    {
        "admission_coverage.cluster",
        "admission_coverage.pattern",
        "attestation_coverage.cluster",
        "attestation_coverage.pattern",
        "job.builds.pushes",
        "job.touches.command",
        "job.touches.fails",
        "job.touches.production",
        "pipeline.starts.sender",
        "branch_rule.pushers",
        "code_owners.content",
        "code_owners.pipelines",
    }
)
"""Fields that their fact type does not include. They are unread more often than the others, and few controls use them."""


def contains_kind(kinds: list[str] | tuple[str, ...], kind: str) -> bool:
    """Return whether a list of fact types and fields contains this one. A fact type includes all its fields,
    except those in _SEPARATE_FIELDS."""
    if kind in _SEPARATE_FIELDS:
        return kind in kinds
    for other in kinds:
        if (other in kind and f"{kind}.".startswith(f"{other}.")) or (kind in other and other.startswith(f"{kind}.")):
            return True
    return False
