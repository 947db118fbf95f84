"""Groups of fact types and of Kubernetes kinds. Every audit needs them, also without manifests or charts."""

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
WORKFLOWS = frozenset({"Workflow", "CronWorkflow", "WorkflowTemplate", "ClusterWorkflowTemplate"})
"""Kinds of Argo Workflows. A template counts too, because a sensor or a person can start it without any manifest."""
JOBS = frozenset({"Job", "CronJob", "ScaledJob", *WORKFLOWS})
"""Kinds whose Pods run to completion, so they need no rollout."""
