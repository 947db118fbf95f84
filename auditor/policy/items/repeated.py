"""Give each finding of a resource its own items, so that a waiver for one finding does not accept a second one."""

import re
from collections import Counter
from collections.abc import Iterable

from msgspec import UNSET
from msgspec.structs import replace

from auditor.model.control import PEOPLE_CONTROL, is_built_in
from auditor.policy.fold import Failure, SubjectResult

_NUMBER = re.compile(r" \(\d+\)$")
_WITH_SHARED_ITEMS = frozenset({"signatures.admission_policy", "attestations.admission_requires"})
"""Controls whose findings all explain the same unverified images. A further rule adds a finding, but no risk."""
_NEVER_COUNTED = frozenset(
    {
        PEOPLE_CONTROL,
        "audit.cluster_matches_files",
        "audit.containers_accounted",
        "branches.no_bypass",
        "branches.tags_restricted",
        "credentials.no_direct_access",
        "credentials.workload_identity",
        "digests.plugins_pinned",
        "duties.environments_guarded",
        "signatures.no_exceptions",
    }
)
"""Controls whose items name a risk, which stays the same however many findings show it."""
_PARTLY_COUNTED = {
    "attestations.running_images_attested": "invalid-attestation: ",
    "rollouts.deployments_forbidden": "weak-policy: ",
}
"""Control -> start of its only items that are counted."""


def is_countable(control: str, item: str) -> bool:
    """Return whether each finding with this item counts separately. It never does for a custom control."""
    return is_built_in(control) and control not in _NEVER_COUNTED and item.startswith(_PARTLY_COUNTED.get(control, ""))


def join_equal(failures: Iterable[Failure]) -> tuple[Failure, ...]:
    """Return one failure for those that differ only in their items, because they read the same."""
    joined: dict[Failure, Failure] = {}
    for failure in failures:
        first = joined.setdefault(key := replace(failure, items=UNSET), failure)
        if first.items != failure.items:
            joined[key] = replace(first, items=tuple(sorted({*(first.items or ()), *(failure.items or ())})))
    return tuple(joined.values())


def number_items(control: str, result: SubjectResult) -> SubjectResult:
    """Return a result in which an item has a number from its second finding on, such as `no-wait: web (2)`. A number
    stays the same if a job is renamed or a line moves. Earlier numbers, such as those of variants, are replaced."""
    if control in _WITH_SHARED_ITEMS or not any(
        is_countable(control, item) for each in (*result.failures, *result.uncertain) for item in each.items or ()
    ):
        return result
    seen: Counter[str] = Counter()
    failures = []
    for failure in join_equal(result.failures):
        names = sorted({_NUMBER.sub("", item) for item in failure.items or ()})
        seen.update(name for name in names if is_countable(control, name))
        items = tuple(f"{name} ({seen[name]})" if seen[name] > 1 else name for name in names)
        failures.append(replace(failure, items=items) if items else failure)
    return replace(result, failures=tuple(failures), uncertain=join_equal(result.uncertain))
