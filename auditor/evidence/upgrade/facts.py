"""Give the facts in evidence of format 1 the fields that only their messages contained."""

import re
from collections.abc import Iterator, Mapping
from typing import Any

type Json = dict[str, Any]
type _Causes = Mapping[str, tuple[str, ...]]
"""Cause -> how its messages begin."""

UNRECORDED_FIELDS = {
    "hosted_repository": {"closed_to", "personal", "plan", "visibility"},
    "branch": {"pushing_jobs", "questions", "read_only_token", "writers"},
}
"""Fields that can be empty in format 1, although the server had a value. No step can add it."""
_OF_JOBS: dict[str, _Causes] = {
    "scans": {
        "exit_code": ("no exit code is ", "the exit code for findings is 0", "the exit code is ", "exit code 0: "),
        "system_packages": ("it scans only packages",),
    },
    "checks": {"skippable": ("a label or text of the pull request can skip the job",)},
    "touches": {"cancelled": ("`cancel-in-progress` stops it",)},
}
_OF_PIPELINE_FILES: dict[str, _Causes] = {
    "refused": {"syntax": ("not YAML", "not UTF-8")},
    "ignored": {"fixed_variable": ("variable `",)},
}
_IGNORE_SET_BY = {"the policy says Ignore": "policy", "the controller runs with --forceFailurePolicyIgnore": "flag"}


def _list_facts(evidence: Json, *kinds: str) -> Iterator[Json]:
    for side in (evidence, evidence.get("live", {})):
        for kind in kinds:
            yield from side.get(kind, {}).values()


def _add_causes(fact: Json, text_field: str, causes: Mapping[str, _Causes]) -> None:
    """Set `cause` in the entries of the lists of a fact. `causes` has the names of these lists as keys."""
    for name, beginnings in causes.items():
        for entry in fact.get(name) or ():
            for cause, texts in beginnings.items():
                if (entry.get(text_field) or "").startswith(texts):
                    entry.setdefault("cause", cause)


def _upgrade_pipelines(evidence: Json) -> None:
    for job in _list_facts(evidence, "job"):
        _add_causes(job, "why", _OF_JOBS)
        for step in (each for each in job.get("unread", ()) if not each.get("command")):
            is_hidden = step["message"].endswith(("` runs are unknown", "is a variable"))
            step.update(command=step["message"], runs="hidden" if is_hidden else "")
    for file in _list_facts(evidence, "pipeline_file"):
        if file.get("product", "gocdnext") == "gocdnext":
            _add_causes(file, "message", _OF_PIPELINE_FILES)


def _upgrade_code_owners(evidence: Json) -> None:
    for owners in _list_facts(evidence, "hosted_code_owners"):
        matches = (re.match(r"line (\d{1,9}):", error["message"]) for error in owners["errors"] or ())
        if lines := [int(match[1]) for match in matches if match]:
            owners.setdefault("invalid_lines", lines)


def _upgrade_admission(evidence: Json) -> None:
    for policy in _list_facts(evidence, "admission_policy"):
        reason = policy["failure_reason"]
        if reason in _IGNORE_SET_BY:
            policy["ignore_set_by"] = _IGNORE_SET_BY[reason]
        elif "ignore_set_by" not in policy:
            policy["failure_reason"] = re.sub(r" say(s?) Ignore$", r" set\1 `failurePolicy: Ignore`", reason)
        for remark in policy.get("not_in_force") or ():
            if remark["message"].endswith(", so every release is blocked"):
                remark["cause"] = "blocks_releases"
    for coverage in _list_facts(evidence, "admission_coverage", "attestation_coverage"):
        for miss in coverage["near_misses"]:
            if any(reason.startswith("it verifies attestations only") for reason in miss["reasons"]):
                miss["cause"] = "attestations_only"


def _replace_chart_migrations(evidence: Json) -> None:
    """Replace `unsafe_migration`, which the containers of charts had in 1.1.0, with a gap. It also prevents a ✓."""
    for identity, chart in evidence.get("chart", {}).items():
        for container in chart.get("containers") or ():
            if command := container.pop("unsafe_migration", ""):
                reason = f"`{container['object']}` runs `{command}`, which is not known to migrate only forward."
                gap = {"kind": "workload_migration", "path": identity, "reason": reason, "code": "recorded"}
                evidence.setdefault("gaps", []).append(gap | {"values": [reason], "source": container["at"]["source"]})
                evidence["readable"] = sorted({*evidence["readable"], "workload_migration"})


def _upgrade_release_commits(evidence: Json) -> None:
    """Remove `release_of`. With this field, `branch` contained only the parent of the commit."""
    for built in _list_facts(evidence, "running_commit"):
        if built.pop("release_of", ""):
            built["branch"] = ""


STEPS = (
    _upgrade_pipelines,
    _upgrade_code_owners,
    _upgrade_admission,
    _replace_chart_migrations,
    _upgrade_release_commits,
)
