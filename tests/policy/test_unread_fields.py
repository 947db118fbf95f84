"""Fields of facts that nothing reads: nobody notices when such a field is wrong."""

import re
import typing

import msgspec

from auditor.model.evidence import KINDS
from tests import auditing

COLLECTING = (
    "analysis/",
    "evidence/reading.py",
    "model/",
    "readers/git",
    "readers/http",
    "readers/shell",
    "readers/text",
    "schemas/",
)
"""Packages that make facts."""
OTHER = ("evidence/chunks.py", "runs/anonymize.py", "runs/store/")
"""What names fields to leave out what they say, or to keep documents in pieces."""
FOR_READERS = {
    "what takes part in a verdict": {
        "exemption.dormant_reason",
        "job.inputs.selects_request",
        "job.smokes.host",
        "deployed_branch.inputs.selects_request",
        "rollout.target_without_pods",
    },
    "what charts are rendered with": {
        "job.installations.is_post_rendered",
        "job.installations.reuses_values",
        "job.installations.values.inline",
    },
    "what the questions of a report are built from": {
        "service.assumptions.topic.is_step",
        "repository.app_files.sha256",
        "delivery.unread_revision.is_range",
    },
    "what the table of services is built from": {
        "chart.default_image",
        "exemption.lifts_attestations",
        "repository.borrowed",
        "repository.deployment_files",
        "repository.without_tools",
        "pipeline_file.skipped_deployments",
        "workload.containers.unsafe_migration",
    },
    "what the commands of fixes are built from": {
        "branch_rule.inherited_from",
        "service.fixes.settings.kept.needs_pull_request",
        "service.plan.settings.kept.needs_pull_request",
    },
    "what a policy of an organisation may ask, and none of ours does": {
        "access_review.access_sha256",
        "admission_policy.timeout_seconds",
        "attestor.alternatives",
        "code_owners.unspecified",
        "job.tag_creations.forced",
        "second_factors.disabled",
    },
}
"""Why a field stays that no policy, no report and no Python after collecting reads."""


def names(record, path, above=()):
    """The fields of a record and of the records in it, as KIND.FIELD.FIELD."""
    for field in msgspec.structs.fields(record):
        if field.name in {"at", "origin"}:
            continue
        yield f"{path}.{field.name}"
        for inner in records(field.type):
            if inner not in above:
                yield from names(inner, f"{path}.{field.name}", (*above, inner))


def records(kind):
    if isinstance(kind, type) and issubclass(kind, msgspec.Struct):
        yield kind
    for part in typing.get_args(kind):
        yield from records(part)


def test_a_field_that_nothing_reads_is_known():
    """It is listed above with what it is good for; METADATA that names it counts as reading, since its gaps do."""
    library = auditing.library()
    policies = "\n".join(re.sub(r"(?m)^\s*#.*$", "", source) for source in library.modules.values())
    package = auditing.ROOT / "auditor"
    code = "\n".join(
        path.read_text()
        for path in package.rglob("*.py")
        if not (name := path.relative_to(package).as_posix()).startswith(COLLECTING + OTHER)
        and not re.match("collectors/.*/", name)
    )
    read = set(re.findall(r"\.([a-z_]+)\b", policies + code)) | set(re.findall(r'"([a-z_]+)"', policies))
    read_by_gaps = {kind for control in library.controls.values() for kind in control.kinds()}
    unread = {
        name
        for kind, record in KINDS.items()
        for name in names(record, kind)
        if name.rpartition(".")[2] not in read and name not in read_by_gaps
    }
    assert unread == set.union(*FOR_READERS.values())
