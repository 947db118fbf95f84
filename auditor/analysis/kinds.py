"""Groups of fact types. Every audit needs them to describe the collectors, also without manifests or charts."""

from __future__ import annotations

ROLLOUT_KINDS = ("rollout", "analysis", "analysis_template")
ADMISSION_KINDS = (
    "admission_policy",
    "verify_rule",
    "attestor",
    "exemption",
    "admission_coverage",
    "required_attestation",
    "attestation_coverage",
    "workload_refusal",
)
"""Kinds of fact that a policy can affect if it does not change objects."""
