"""Every kind of admission policy that `auditor` reads."""

from auditor.collectors.kubernetes.builtin.kinds import KINDS as BUILTIN
from auditor.collectors.kubernetes.kyverno.kinds import KINDS as KYVERNO
from auditor.collectors.kubernetes.policy_kind import PolicyKind
from auditor.collectors.kubernetes.sigstore.kinds import KINDS as SIGSTORE

POLICY_KINDS: tuple[PolicyKind, ...] = (*BUILTIN, *KYVERNO, *SIGSTORE)
POLICY_GROUPS = frozenset(kind.group for kind in POLICY_KINDS)
CONTROLLER_GROUPS = POLICY_GROUPS - {kind.group for kind in BUILTIN}
"""API groups that belong to an admission controller, not to Kubernetes."""
CLUSTER_WIDE = frozenset(kind.kind for kind in POLICY_KINDS if not kind.namespaced and not kind.keeps_namespace)
NAMESPACED = frozenset(kind.kind for kind in POLICY_KINDS if kind.namespaced)

_BY_NAME = {(kind.group, kind.kind): kind for kind in POLICY_KINDS}


def find_kind(group: str, kind: str) -> PolicyKind | None:
    """Return the description of a kind, None if it is not an admission policy."""
    return _BY_NAME.get((group, kind))
