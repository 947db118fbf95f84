"""The rules of the register that earlier releases lacked. `auditor verify` skips them to prove their bundles."""

from typing import Literal

from auditor.version import parse_version

type Step = Literal["later_rules", "ordinary_events"]

_SINCE: dict[Step, tuple[int, ...]] = {
    "later_rules": (1, 1, 0),  # the checks of a ruleset are not expected for a merge that was read before its creation
    "ordinary_events": (1, 2, 0),  # a deleted account and an edited title are no contradictions
}


def list_lacking(version: str) -> list[Step]:
    """Return the rules that a version of `auditor` did not have."""
    return [step for step, since in _SINCE.items() if parse_version(version) < since]
