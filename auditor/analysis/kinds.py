"""Groups of fact types. Every audit needs them to describe the collectors, also without manifests or charts."""

from __future__ import annotations

ROLLOUTS = ("rollout", "analysis", "analysis_template")
ADMISSION = (
    "admission_policy",
    "verify_rule",
    "attestor",
    "exemption",
    "admission_coverage",
    "required_attestation",
    "attestation_coverage",
    "workload_refusal",
)
