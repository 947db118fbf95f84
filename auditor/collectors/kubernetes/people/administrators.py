"""Find the accounts in `scope.deployers` that manifests make administrators of the cluster."""

from collections.abc import Iterator

from auditor.analysis.kubernetes.objects import Manifests
from auditor.collectors import Yielded
from auditor.collectors.kubernetes.live.deployers import build_deployer
from auditor.collectors.kubernetes.live.escalation import code
from auditor.collectors.kubernetes.live.roles import principals, service_account
from auditor.collectors.kubernetes.people.manifest_roles import ManifestRoles
from auditor.model.configuration import Scope
from auditor.model.record import Remark


def find_administering_deployers(cluster: str, scope: Scope, manifests: Manifests) -> Iterator[Yielded]:
    """Yield each account with a ClusterRoleBinding to `cluster-admin`. Other accounts have no fact, because manifests
    cannot show that an account lacks a permission."""
    if not scope.deployers:
        return
    roles = ManifestRoles(manifests).roles
    for account in scope.deployers:
        too_wide = [
            Remark(message=f"{code(grant.binding)} gives it the role `cluster-admin`", at=grant.at)
            for grant in roles.grants(principals(account))
            if grant.role == "ClusterRole cluster-admin" and not grant.namespace
        ]
        if too_wide:
            yield from build_deployer(cluster, service_account(account) or account, too_wide[0].at, too_wide, "")
