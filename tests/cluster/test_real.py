"""A real API server is audited, by accounts with different rights, and while something of it is away."""

import json

import msgspec
import pytest
import yaml

from auditor.collectors import kubernetes
from auditor.collectors.kubernetes.live import api, roles
from auditor.readers.http.transport import HttpTransport
from tests import answering, auditing
from tests.cluster import recording
from tests.cluster.accounts import RBAC, folder, log_in  # noqa: F401 (fixtures)
from tests.cluster.server import ADMIN, AUDITOR, READER, Refused

# ruff: noqa: F811

pytestmark = pytest.mark.slow
COMMITTED = msgspec.yaml.decode((recording.BASE / answering.NAME).read_bytes())


@pytest.fixture
def audit(log_in, folder):
    """`audit(user)`: the statuses, and the gaps, of the base as they see the cluster."""

    def run(user=AUDITOR):
        log_in(user)
        report = auditing.audit(folder)
        return auditing.statuses(report), report.gaps

    return run


@pytest.fixture(scope="module")
def before(tmp_path_factory):
    """The statuses where the recorded answers are replayed."""
    return auditing.statuses(
        auditing.audit(auditing.lay(recording.BASE, None, tmp_path_factory.mktemp("before") / "tree"))
    )


def turned(before, after):
    """The statuses of rows that are new or were others."""
    return {status for row, status in after.items() if before.get(row) != status}


def test_the_recorded_cluster_is_a_real_one(cluster):
    """What fixtures and traps replay is what an API server answers. Where this fails: `make cluster`."""
    assert recording.record(cluster) == COMMITTED


def test_the_role_that_is_printed_suffices_and_is_no_wider(cluster):
    """Every list is answered, each kind that the role names is asked for, and nothing else is allowed."""
    found = recording.asked(cluster, user=AUDITOR)
    assert {status for status, _ in found.values()} == {200}
    lists = {key.partition("?")[0].split("/")[-1] for key in found if "?limit=" in key}
    served = {resource["name"] for _, body in found.values() for resource in body.get("resources", ())}
    core = {resource["name"] for resource in cluster.ask("GET", "/api/v1")["resources"]}
    printed = list(yaml.safe_load_all(kubernetes.grants(secrets=True)))
    granted = {name for manifest in printed for rule in manifest.get("rules", ()) for name in rule["resources"]}
    assert granted & (served | core) == lists
    for method, path in [
        ("GET", "/api/v1/namespaces/prod/secrets/db"),
        ("GET", "/api/v1/configmaps"),
        ("GET", "/api/v1/namespaces/prod"),
        ("GET", "/api/v1/pods?watch=true&timeoutSeconds=1"),
        ("DELETE", "/apis/kyverno.io/v1/clusterpolicies/no-deployments"),
    ]:
        with pytest.raises(Refused, match="403"):
            cluster.ask(method, path, user=AUDITOR)


def test_secrets_take_a_right_of_their_own(cluster, audit, before):
    """Without it they are refused, and nothing but their ages is unknown."""
    printed = list(yaml.safe_load_all(kubernetes.grants(secrets=True)))
    [binding] = (
        manifest
        for manifest in printed
        if manifest["kind"] == "ClusterRoleBinding" and manifest["metadata"]["name"] != AUDITOR
    )
    with cluster.unbound(binding, AUDITOR, "/api/v1/secrets"):
        after, _ = audit()
    changed = {row[0]: status for row, status in after.items() if before.get(row) != status}
    assert changed == {"credentials.rotated": "unknown"}


def test_an_audit_of_a_whole_cluster_leaves_no_gap(auditor, log_in, folder, before):
    """By the command that a user types, with the account that has the role alone."""
    log_in(AUDITOR)
    got = auditor("audit", "--config", folder / "auditor.yaml", "--format", "json")
    report = json.loads(got.out)
    assert (got.code, report["gaps"]) == (0, []), got.err
    assert {
        (result["control"], result["aspect"], result["subject"]): result["status"] for result in report["results"]
    } == before


def test_an_account_with_fewer_rights_sees_unknown(audit, before):
    """Nothing gets greener or redder, and each gap names the right."""
    after, gaps = audit(READER)
    assert turned(before, after) == {"unknown"}
    assert all("permission to list" in gap.reason for gap in gaps)


def test_doctor_names_the_rights_that_an_account_has_not(auditor, log_in, folder):
    """And finds none missing where the role was applied."""
    log_in(READER)
    assert "to list pods" in auditor("doctor", "--config", folder / "auditor.yaml").out
    log_in(AUDITOR)
    assert "to list" not in auditor("doctor", "--config", folder / "auditor.yaml").out


def test_lists_in_many_pages_are_read_whole(audit, before, monkeypatch):
    """As the server divides them."""
    monkeypatch.setattr(api, "PAGE", 2)
    assert audit() == (before, [])


def test_a_kind_that_is_gone_has_no_objects(cluster, audit, before):
    """The policies that files promise are not there, which is no gap."""
    with cluster.without("clusterpolicies.kyverno.io"):
        after, gaps = audit()
    cluster.apply(manifest for manifest in recording.objects() if manifest["kind"] == "ClusterPolicy")
    assert (turned(before, after), gaps) == ({"fail", "not_applicable"}, [])


def test_a_list_that_a_webhook_has_to_convert_is_unread_without_it(cluster, audit, before):
    """Sigstore's policies are kept in one version and asked for in another."""
    policy = {
        "apiVersion": "policy.sigstore.dev/v1alpha1",
        "kind": "ClusterImagePolicy",
        "metadata": {"name": "signed"},
        "spec": {"images": [{"glob": "**"}], "authorities": [{"static": {"action": "pass"}}]},
    }
    with cluster.having(policy):
        after, gaps = audit()
    assert turned(before, after) == {"unknown"}
    reasons = {gap.reason for gap in gaps}
    assert any("clusterimagepolicies.policy.sigstore.dev" in reason for reason in reasons), reasons


def test_a_server_that_stops_in_the_middle_leaves_the_rest_unknown(cluster, audit, before, monkeypatch):
    """What it answered still counts."""
    send, sent = HttpTransport.send, []

    def until(self, *question):
        sent.append(question)
        if len(sent) == 18:
            cluster.stop()
        return send(self, *question)

    monkeypatch.setattr(HttpTransport, "send", until)
    try:
        after, gaps = audit()
    finally:
        cluster.start()
    assert turned(before, after) == {"unknown"}
    reasons = {gap.reason for gap in gaps}
    assert all("did not respond" in reason for reason in reasons), reasons


NAMED = [
    ({"verbs": ["create"], "apiGroups": [""], "resources": ["serviceaccounts/token"], "resourceNames": ["a"]}, "a"),
    ({"verbs": ["create"], "apiGroups": [""], "resources": ["serviceaccounts/token"], "resourceNames": ["b"]}, "a"),
    ({"verbs": ["create"], "apiGroups": [""], "resources": ["*/token"]}, "a"),
    ({"verbs": ["create"], "apiGroups": [""], "resources": ["*/exec"]}, "a"),
    ({"verbs": ["*"], "apiGroups": [""], "resources": ["serviceaccounts"]}, "a"),
    ({"verbs": ["*"], "apiGroups": [""], "resources": ["*"], "resourceNames": ["a"]}, "a"),
]


def test_a_role_allows_what_the_server_allows(cluster):
    """Tokens by the name of their account, and subresources of every resource."""
    subject = [{"kind": "User", "name": "somebody", "apiGroup": RBAC}]

    def allowed(**attributes):
        review = {"spec": {"user": "somebody", "resourceAttributes": {"namespace": "prod"} | attributes}}
        return cluster.ask("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", review)["status"]["allowed"]

    for number, (rule, name) in enumerate(NAMED):
        known = {"verb": "get", "group": "known", "resource": f"n{number}"}
        mark = {"verbs": ["get"], "apiGroups": ["known"], "resources": [f"n{number}"]}
        role = {"apiVersion": f"{RBAC}/v1", "kind": "ClusterRole", "metadata": {"name": f"n{number}"}}
        reference = {"apiGroup": RBAC, "kind": "ClusterRole", "name": f"n{number}"}
        binding = role | {"kind": "ClusterRoleBinding", "roleRef": reference, "subjects": subject}
        parsed = roles._rule(rule)
        expected = parsed.allows({"create"}, "", {"serviceaccounts/token"}) and name in (parsed.names or {name})
        with cluster.having(role | {"rules": [rule, mark]}, binding):
            cluster._until("knows the role", lambda known=known: allowed(**known))
            token = {"verb": "create", "resource": "serviceaccounts", "subresource": "token", "name": name}
            assert allowed(**token) == expected, rule
        cluster._until("has forgotten the role", lambda known=known: not allowed(**known))


def test_the_audit_has_the_rights_of_whom_the_kubeconfig_names(cluster, audit, log_in, monkeypatch, before):
    """An administrator who acts as the reader sees what the reader sees."""
    written = yaml.safe_load(cluster.kubeconfig(ADMIN).read_text())
    written["users"][0]["user"]["as"] = READER
    expected = audit(READER)[0]
    path = cluster.folder / "as.kubeconfig"
    path.write_text(yaml.safe_dump(written))
    monkeypatch.setattr(cluster, "kubeconfig", lambda _: path)
    assert audit(ADMIN)[0] == expected != before


def test_the_people_with_access_are_those_whom_the_server_allows(cluster, log_in, folder):
    """The default bindings of the server give no person access."""
    rules = {
        "patcher": {"verbs": ["patch"], "apiGroups": ["apps"], "resources": ["deployments"]},
        "debugger": {"verbs": ["create"], "apiGroups": [""], "resources": ["*/exec"]},
        "reader": {"verbs": ["get"], "apiGroups": [""], "resources": ["pods/log"]},
    }
    actions = [
        {"verb": "patch", "group": "apps", "resource": "deployments"},
        {"verb": "create", "resource": "pods", "subresource": "exec"},
    ]

    def allowed(user, attributes):
        review = {"spec": {"user": f"person-{user}", "resourceAttributes": {"namespace": "prod"} | attributes}}
        return cluster.ask("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", review)["status"]["allowed"]

    objects = []
    for name, rule in rules.items():
        role = {"apiVersion": f"{RBAC}/v1", "kind": "Role", "metadata": {"name": name, "namespace": "prod"}}
        subjects = [{"kind": "User", "name": f"person-{name}", "apiGroup": RBAC}]
        reference = {"apiGroup": RBAC, "kind": "Role", "name": name}
        objects += [
            role | {"rules": [rule]},
            role | {"kind": "RoleBinding", "roleRef": reference, "subjects": subjects},
        ]
    log_in(AUDITOR)
    with cluster.having(*objects):
        logs = {"verb": "get", "resource": "pods", "subresource": "log"}
        cluster._until("knows the roles", lambda: allowed("reader", logs))
        expected = {f"person-{name}" for name in rules if any(allowed(name, action) for action in actions)}
        users = auditing.collect(folder).live.cluster_user
    assert {user.account for user in users.values()} == expected == {"person-patcher", "person-debugger"}
