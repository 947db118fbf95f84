"""The people who can change a service directly are those whom a real API server allows."""

import json

import pytest
import yaml

from tests import auditing
from tests.cluster.accounts import RBAC, folder, log_in
from tests.cluster.server import AUDITOR
from tests.collect.resolve.services.organization import workflow

__all__ = ["folder", "log_in"]
pytestmark = pytest.mark.slow
PATCH = {"verb": "patch", "group": "apps", "resource": "deployments"}
EXEC = {"verb": "create", "resource": "pods", "subresource": "exec"}
ROLES = {
    "patcher": {"verbs": ["patch"], "apiGroups": ["apps"], "resources": ["deployments"]},
    "debugger": {"verbs": ["create"], "apiGroups": [""], "resources": ["*/exec"]},
    "other-group": {"verbs": ["*"], "apiGroups": ["example.com"], "resources": ["deployments"]},
    "reader": {"verbs": ["get", "list"], "apiGroups": ["apps"], "resources": ["deployments"]},
}


def bind(kind, name, role, namespace):
    """Return a binding to a ClusterRole; without a namespace, for the whole cluster."""
    return {
        "apiVersion": f"{RBAC}/v1",
        "kind": "RoleBinding" if namespace else "ClusterRoleBinding",
        "metadata": {"name": name} | ({"namespace": namespace} if namespace else {}),
        "roleRef": {"apiGroup": RBAC, "kind": "ClusterRole", "name": f"access-{role}"},
        "subjects": [{"kind": kind, "name": name, "apiGroup": RBAC}],
    }


def test_direct_access_equals_the_access_reviews_of_the_server(cluster, log_in, folder):
    """`kubectl auth can-i --as` sends the same question to the server."""
    configuration = yaml.safe_load((folder / "auditor.yaml").read_text())
    configuration["scope"]["production"]["namespaces"].append("default")  # production, but not of this service
    configuration["sources"] |= {"repository": {"path": "pay"}, "github_actions": {"path": "pay/.github/workflows"}}
    (folder / "auditor.yaml").write_text(yaml.safe_dump(configuration))
    for name, content in workflow().items():
        (folder / name).parent.mkdir(parents=True)
        (folder / name).write_text(json.dumps(content))
    objects = [
        {"apiVersion": f"{RBAC}/v1", "kind": "ClusterRole", "metadata": {"name": f"access-{name}"}, "rules": [rule]}
        for name, rule in ROLES.items()
    ]
    subjects = {}
    for kind, role, namespace in ((k, r, n) for k in ("User", "Group") for r in ROLES for n in ("prod", "default", "")):
        name = f"{kind.lower()}-{role}-in-{namespace or 'all'}"
        objects.append(bind(kind, name, role, namespace))
        is_user = kind == "User"
        subjects[f"cluster:{'' if is_user else 'group:'}{name}"] = {"user": name} if is_user else {"groups": [name]}

    def is_allowed(subject, action):
        review = {"spec": subject | {"resourceAttributes": {"namespace": "prod"} | action}}
        return cluster.ask("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", review)["status"]["allowed"]

    log_in(AUDITOR)
    with cluster.having(*objects):
        cluster._until("has the last binding", lambda: is_allowed({"groups": [name]}, PATCH | {"verb": "get"}))
        allowed = {key for key, subject in subjects.items() if is_allowed(subject, PATCH) or is_allowed(subject, EXEC)}
        evidence = auditing.collect(folder)

    [service] = evidence.service_access.values()
    groups = [evidence.account_group[grant.group] for grant in service.grants if grant.permission == "change directly"]
    assert len(allowed) == 8
    assert {account for group in groups for account in group.accounts} == allowed
    assert set(evidence.account_group[service.alone].accounts) == allowed
