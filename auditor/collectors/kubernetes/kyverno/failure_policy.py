"""Determines what happens to requests when Kyverno is unavailable."""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.collectors.kubernetes.kyverno.installation import Kyverno

FORCED = "forceFailurePolicyIgnore"


def ignore_set_by(policy_setting: str, kyverno: Kyverno) -> Literal["policy", "flag"] | UnsetType:
    """Return which setting makes `Ignore` the effective failure policy."""
    if policy_setting == "Ignore":
        return "policy"
    return "flag" if not kyverno.lenient and kyverno.is_set(FORCED) else UNSET


def failure_policy(policy_setting: str, kyverno: Kyverno) -> tuple[Literal["Fail", "Ignore"] | None, str]:
    """Return (effective failure policy, reason). The flag of the controller overrides the policy, and the default is
    Fail.

    The failure policy is None if a file that could not be read may set the flag.
    """
    if policy_setting == "Ignore":
        return "Ignore", "the policy says Ignore"
    if kyverno.lenient:
        return "Ignore", kyverno.lenient
    forced = kyverno.is_set(FORCED)
    if forced:
        return "Ignore", f"the controller runs with --{FORCED}"
    if forced is None:
        return None, "the flags of the Kyverno controller could not be read"
    return "Fail", "the policy sets Fail" if policy_setting else "the default is Fail"
