"""Determines which accounts can change production workloads, and which unnecessary permissions they have.

If none are configured, these are ServiceAccounts that no workload uses, because an external system must have their
tokens. Workloads in the cluster, such as Argo CD, Flux or an operator, do not count, except for runners of CI products.
"""

import re
from collections.abc import Iterator

from msgspec import UNSET, UnsetType

from auditor.analysis.kubernetes.objects import Manifests, Object
from auditor.analysis.kubernetes.values import items
from auditor.collectors.kubernetes.default_places import declared_location
from auditor.collectors.kubernetes.live.permissions import PermissionCheck, all_rights
from auditor.collectors.kubernetes.live.roles import (
    INSTANCE,
    RELEASE,
    Roles,
    principals,
    service_account,
)
from auditor.collectors.kubernetes.namespaces import labels_of
from auditor.collectors.kubernetes.workloads import pod_of
from auditor.evidence.context import CollectContext
from auditor.model.facts.accounts import Deployer
from auditor.model.gap import Gap, gap_at
from auditor.model.place import At
from auditor.model.question import Topic
from auditor.model.record import Fact, Remark
from auditor.words import sentence

EXEC_REQUIRES_CREATE = (1, 35)
"""First version of Kubernetes in which `get` on `pods/exec` does not run commands in Pods."""
_UNKNOWN_RELEASE = (
    "The version of Kubernetes could not be read. Before 1.35, the account can run commands in Pods, because it has the "
    "permission `get` on `pods/exec`."
)
_PLATFORM = re.compile(
    r"kube-(?:system|public|node-lease)|openshift(?:-.*)?|cattle-.*|fleet-(?:default|local)|gke-(?:connect|managed).*"
)
"""Matches namespaces whose accounts the provider of the cluster uses."""
_OTHERS = frozenset({"argocd-manager", "admin-user", "headlamp-admin"})
"""ServiceAccounts for an Argo CD in another cluster and for dashboards."""
_RUNNER = re.compile(
    r"(?:^|/)(?:gitlab-runner(?:-helper)?|actions-runner(?:-dind(?:-rootless)?)?|gocdnext-agent|inbound-agent|jnlp-slave|"
    r"jenkins|buildkite/agent|drone-runner-kube|woodpecker-agent|teamcity-agent|bitbucket-pipelines-runner|act_runner|"
    r"forgejo/runner|azp-agent|circleci/runner-agent|gocd-agent-[\w.-]+|kubernetes-agent-tentacle)(?:[:@]|$)"
)
"""Matches images that run jobs of a CI product."""
_RUNS = frozenset({"tekton.dev/taskRun", "workflows.argoproj.io/workflow", "actions-ephemeral-runner"})
"""Labels of Pods in which a CI product runs a job."""


def deployers(cluster: str, context: CollectContext, manifests: Manifests) -> Iterator[tuple[str, Fact] | Gap]:
    """Return the facts of accounts that deploy to production. Roles and bindings that could not be read are already
    reported as gaps."""
    unread = not all_rights(manifests)
    roles = Roles(manifests.rights)
    if roles.empty:
        if not unread:
            reason = "The cluster has no RBAC roles, so another authorizer controls permissions."
            yield Gap("deployer", cluster, reason, "kubernetes.no-roles")
        return
    production, release = context.scope.production.namespaces, manifests.kubernetes_release
    judge = PermissionCheck(
        production, manifests, roles, get_runs_commands=release is not None and release < EXEC_REQUIRES_CREATE
    )
    strictest = PermissionCheck(production, manifests, roles, get_runs_commands=True) if release is None else judge
    if not any(map(judge.is_production, namespaces(manifests))):
        return
    declared = context.scope.deployers
    unread_workloads = next((manifest_gap for manifest_gap in manifests.unread if manifest_gap.workloads), None)
    if not declared and unread_workloads is not None:
        reason = f"Not all workloads could be read, and any of them may use a ServiceAccount: {sentence(unread_workloads.reason)}"
        hint = "Alternatively, list the accounts that deploy in `scope.deployers`."
        code, values, source = unread_workloads.code, unread_workloads.values, unread_workloads.source
        yield Gap("deployer", cluster, reason, code, values=values, source=source, hint=hint)
        return
    if not declared and any(manifest_gap.hides == frozenset({"deployer"}) for manifest_gap in manifests.unread):
        return  # an unread object of Flux or kapp-controller may use any ServiceAccount
    has_deployer = False
    topic = next((gap.topic for gap in manifests.unread if gap.workloads and gap.policies), UNSET)
    for account in declared or _external_accounts(roles, manifests, judge):
        grants = list(roles.grants(principals(account)))
        deploying = [grant for grant in grants if judge.deploys(grant)]
        if deploying:
            has_deployer = True
            too_wide, reason = judge.too_wide(grants), "Not all of its permissions could be read."
            if too_wide == [] and strictest.too_wide(grants):
                too_wide, reason = None, _UNKNOWN_RELEASE
            name = service_account(account) or account
            yield from build_deployer(cluster, name, deploying[0].at, too_wide, reason, topic)
    if declared and not has_deployer and not unread:
        at = declared_location(context, "deployers")
        reason = "No account in `scope.deployers` has permission to change production workloads."
        hint = "Correct the names. Permissions that a cloud provider grants (IAM) are not read."
        yield gap_at(at, "deployer", cluster, reason, "kubernetes.idle-deployers", hint=hint)


def namespaces(manifests: Manifests) -> set[str]:
    """Return the namespaces of a running cluster, including those that only appear in ServiceAccounts."""
    return {obj.name for obj in manifests.objects if obj.is_a("", "Namespace")} | {
        item["metadata"].get("namespace", "")
        for page in manifests.rights
        if page.value["kind"] == "ServiceAccountList"
        for item in page.value["items"]
    }


def build_deployer(
    cluster: str, account: str, at: At, too_wide: list[Remark] | None, reason: str, topic: Topic | UnsetType = UNSET
) -> Iterator[tuple[str, Fact] | Gap]:
    """Return the fact of an account. `reason`: why it is unknown whether its permissions are excessive."""
    namespace, slash, name = service_account(account).partition("/")
    kind, _, account_name = account.partition(":") if account.startswith("group:") else ("user", "", account)
    identity = (
        f"{cluster}/{namespace}/ServiceAccount/{name}" if slash else f"{cluster}/{kind.capitalize()}/{account_name}"
    )
    if too_wide is None:
        code = "kubernetes.unknown-version" if reason == _UNKNOWN_RELEASE else "kubernetes.unread-permissions"
        yield gap_at(at, "deployer.too_wide", identity, reason, code, topic=topic)
    yield identity, Deployer(at=at, account=account, too_wide=too_wide)


def _external_accounts(roles: Roles, manifests: Manifests, judge: PermissionCheck) -> Iterator[str]:
    """Return the ServiceAccounts that external systems or runners of CI products use.

    Accounts of operators that are rarely used are excluded: another account of the same installation runs and can
    change workloads too. An application does not exclude the account that deploys it.
    """
    running = _workload_accounts(manifests)
    installed = {
        part
        for account, parts in running.items()
        if not judge.whole or any(map(judge.deploys, roles.grants(principals(account))))
        for part in parts
    }
    for account, instance in sorted(roles.accounts.items()):
        namespace, _, name = account.partition("/")
        if account in running or account in roles.borrowed or (namespace, instance) in installed:
            continue
        if _PLATFORM.fullmatch(namespace) or name in _OTHERS:
            continue
        bound = principals(account)[: 1 if name == "default" else 2]
        if any(not grant.binding.partition(" ")[2].startswith("system:") for grant in roles.grants(bound)):
            yield account


def _workload_accounts(manifests: Manifests) -> dict[str, set[tuple[str, str]]]:
    """Return the ServiceAccounts of workloads, except runners of CI products, with the installation and the
    namespace."""
    running: dict[str, set[tuple[str, str]]] = {}
    for obj in manifests.objects:
        spec = pod_of(obj)
        if spec is None or _is_manual_pod(obj) or not _RUNS.isdisjoint(labels := labels_of(obj)):
            continue
        if not any(_RUNNER.search(container.text_at("image")) for container in items(spec, "containers")):
            name = spec.text_at("serviceAccountName") or spec.text_at("serviceAccount") or "default"
            release = obj.node.text_at("metadata", "annotations", RELEASE)
            parts = {
                (obj.namespace or "default", installation)
                for installation in (labels.get(INSTANCE), release)
                if installation
            }
            running.setdefault(f"{obj.namespace or 'default'}/{name}", set()).update(parts)
    return running


def _is_manual_pod(obj: Object) -> bool:
    """Return whether a Pod was created manually. It may use the account of a pipeline for a test."""
    return obj.is_a("", "Pod") and next(items(obj.node, "metadata", "ownerReferences"), None) is None
