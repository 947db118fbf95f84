"""Who can change production workloads directly."""

import msgspec
import pytest
import yaml

from auditor import evidence as documents
from auditor.collectors import kubernetes
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Production, Scope
from auditor.model.gap import Gap
from auditor.runs.anonymize import anonymize
from tests import answering, auditing

RBAC = "rbac.authorization.k8s.io"
CONTROL = "credentials.no_direct_access"
LIVE = auditing.FIXTURES / "base/cluster-live"
BINDINGS = f"GET kubernetes://default/apis/{RBAC}/v1/clusterrolebindings?limit=500"


def manifest(kind, name, namespace="", **fields):
    metadata = {"name": name} | ({"namespace": namespace} if namespace else {}) | fields.pop("metadata", {})
    return {"apiVersion": f"{RBAC}/v1", "kind": kind, "metadata": metadata, **fields}


def bind(role, subject="User ana", namespace="prod", role_kind="ClusterRole"):
    kind, _, name = subject.partition(" ")
    account = dict(zip(("namespace", "name"), name.split("/"), strict=True)) if kind == "ServiceAccount" else {}
    return manifest(
        "RoleBinding" if namespace else "ClusterRoleBinding",
        f"{role}-{name}".replace("/", "-"),
        namespace,
        roleRef={"kind": role_kind, "name": role},
        subjects=[{"kind": kind, "name": name} | account],
    )


def rule(verbs, resource, group="", *names):
    return {"verbs": verbs.split(), "apiGroups": [group], "resources": [resource], "resourceNames": list(names)}


def role(*rules, name="custom", **fields):
    return manifest("ClusterRole", name, rules=list(rules), **fields)


DEPLOYER = bind("edit", "ServiceAccount ci/deployer")


@pytest.fixture
def read(tmp_path):
    """Return account -> namespaces, the reasons of the gaps, and whether the manifests show who has access."""

    def read(*objects, **scope):
        (tmp_path / "access.yaml").write_text(yaml.safe_dump_all(objects))
        declared = Scope(production=Production(namespaces=["prod", "pay-*"]), **scope)
        items = list(
            kubernetes.collect(kubernetes.Config(manifests=["."]), CollectContext(tmp_path, auditing.AS_OF, declared))
        )
        facts = [item for item in items if isinstance(item, tuple)]
        return (
            {fact.account: fact.namespaces for identity, fact in facts if "/people/" in identity},
            [item.reason for item in items if isinstance(item, Gap) and item.kind == "cluster_user"],
            any(type(fact).__name__ == "ClusterAccess" for _, fact in facts),
        )

    return read


@pytest.mark.parametrize(
    ("namespace", "rules", "has_access"),
    [
        ("prod", [rule("patch", "rollouts", "argoproj.io")], True),
        ("prod", [rule("update", "deployments", "apps", "pay")], True),
        ("prod", [rule("create", "deployments", "apps", "pay")], False),
        ("prod", [rule("create", "pods/attach")], True),
        ("prod", [rule("patch", "pods/ephemeralcontainers")], True),
        ("prod", [rule("delete", "pods"), rule("patch", "deployments/scale", "apps")], False),
        ("prod", [rule("escalate update", "roles", RBAC, "own")], True),
        ("prod", [rule("create", "rolebindings", RBAC)], False),
        ("prod", [rule("create", "rolebindings", RBAC), rule("bind", "clusterroles", RBAC, "edit")], True),
        ("prod", [rule("create", "rolebindings", RBAC), rule("bind", "clusterroles", RBAC, "view")], False),
        ("prod", [rule("get", "secrets")], False),
        ("ci", [rule("get", "secrets")], True),
        ("ci", [rule("create", "serviceaccounts/token", "", "deployer")], True),
        ("ci", [rule("create", "serviceaccounts/token", "", "other")], False),
        ("ci", [rule("create", "jobs", "batch")], True),
        ("dev", [rule("*", "*", "*")], False),
        ("kube-system", [rule("create", "pods")], True),
        ("kube-system", [rule("get", "secrets")], False),
        ("kube-system", [rule("get create", "secrets")], True),
        ("", [rule("impersonate", "groups", "", "system:masters")], True),
        ("", [rule("impersonate", "users", "", "nobody")], False),
        ("", [rule("impersonate", "users")], True),
        ("", [rule("get", "nodes/proxy")], True),
        ("prod", [rule("get", "nodes/proxy")], False),
    ],
)
def test_permissions(read, namespace, rules, has_access):
    users, gaps, _ = read(DEPLOYER, role(*rules), bind("custom", namespace=namespace))
    assert ("ana" in users, gaps) == (has_access, [])


@pytest.mark.parametrize(("name", "users"), [("view", {}), *((n, {"ana": ["pay-eu"]}) for n in ("edit", "admin"))])
def test_built_in_roles(read, name, users):
    assert read(bind(name, namespace="pay-eu")) == (users, [], True)


def test_access_through_a_chain_of_service_accounts(read):
    chain = [bind("edit", namespace="dev"), bind("edit", "ServiceAccount dev/tool", "ci"), DEPLOYER]
    assert read(*chain)[0] == {"ana": ["prod"]}


@pytest.mark.parametrize(("value", "users"), [("ops", {"ana": ["prod"]}), ("other", {})])
def test_an_aggregated_role_has_only_the_selected_rules(read, value, users):
    selector = {"matchExpressions": [{"key": "team", "operator": "In", "values": ["ops"]}]}
    aggregated = role(rule("*", "*", "*"), aggregationRule={"clusterRoleSelectors": [selector]})
    part = role(rule("create", "pods"), name="part", metadata={"labels": {"team": value}})
    assert read(aggregated, part, bind("custom"))[0] == users


def test_default_accounts_of_providers_are_not_people(read):
    users = ("eks:addon-manager", "system:admin", "clusterAdmin", "clusterUser", "aks-support", "kube-apiserver")
    users += ("k3s-cloud-controller-manager", "service-1@container-engine-robot.iam.gserviceaccount.com")
    users += ("gotk:prod:reconciler",)
    groups = ("system:masters", "kubeadm:cluster-admins", "system:cluster-admins", "system:nodes")
    subjects = [*(f"User {name}" for name in users), *(f"Group {name}" for name in groups)]
    assert read(*(bind("cluster-admin", subject, "") for subject in subjects)) == ({}, [], False)


def test_declared_machine_accounts_count_only_if_a_person_holds_their_key(read):
    bindings = [bind("edit", subject) for subject in ("User jenkins", "Group ci", "User a-bot", "User b-bot")]
    scope = {"deployers": ["jenkins", "group:ci"], "machine_accounts": ["*-bot"], "people": {"ana": ["b-bot"]}}
    assert read(*bindings, **scope)[0] == {"b-bot": ["prod"]}


@pytest.mark.parametrize(
    ("objects", "reason"),
    [
        ([bind("elsewhere")], "which is in no manifest"),
        ([bind("edit", role_kind="Role")], "which is in no manifest"),
        ([bind("edit", namespace="${TARGET}")], "The namespace of RoleBinding `edit-ana` is unknown"),
        ([role(rule("get", "*", "*")), bind("custom")], "before Kubernetes 1.35"),
    ],
)
def test_a_binding_that_may_give_access_is_a_gap(read, objects, reason):
    users, [gap], _ = read(*objects)
    assert not users
    assert reason in gap


def test_unknown_roles_that_give_no_person_access_are_no_gap(read):
    assert read(bind("elsewhere", namespace="dev"), bind("elsewhere", "ServiceAccount a/b")) == ({}, [], True)


def test_bindings_of_service_accounts_do_not_show_who_has_access(read):
    assert read(DEPLOYER) == ({}, [], False)


def test_a_kustomization_sets_namespace_and_names(read, tmp_path):
    (tmp_path / "kustomization.yaml").write_text("namespace: prod\nnamePrefix: pay-\nresources: [access.yaml]\n")
    own = manifest("Role", "own", rules=[rule("create", "pods")])
    assert read(own, bind("own", namespace="dev", role_kind="Role")) == ({"ana": ["prod"]}, [], True)


def test_a_patch_adds_a_subject(read, tmp_path):
    patch = "[{op: add, path: /subjects/-, value: {kind: User, name: ben}}]"
    text = f"resources: [access.yaml]\npatches: [{{target: {{kind: RoleBinding}}, patch: '{patch}'}}]\n"
    (tmp_path / "kustomization.yaml").write_text(text)
    assert read(DEPLOYER) == ({"ben": ["prod"]}, [], True)


def test_a_binding_that_a_kustomization_omits_is_a_gap(read, tmp_path):
    (tmp_path / "kustomization.yaml").write_text("resources: []\n")
    users, [gap], _ = read(bind("edit"))
    assert not users
    assert "may never be applied" in gap


def test_an_invalid_file_with_a_binding_is_a_gap(read, tmp_path):
    (tmp_path / "broken.yaml").write_text(yaml.safe_dump(bind("edit")) + "extra: [\n")
    _, [gap], _ = read(bind("view"))
    assert "broken.yaml" in gap


def test_bindings_are_found_without_a_configuration(tmp_path):
    app = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "pay", "namespace": "prod"}}
    for name, content in {"app": app, "role": role(rule("create", "pods")), "binding": bind("custom")}.items():
        (tmp_path / f"{name}.yaml").write_text(yaml.safe_dump(content))
    assert list(auditing.collect(tmp_path).cluster_user) == ["default/people/User/ana"]


def collect_live(tmp_path, response):
    folder = auditing.lay(LIVE, None, tmp_path / "tree")
    answers = msgspec.yaml.decode((folder / answering.NAME).read_bytes())
    (folder / answering.NAME).write_bytes(msgspec.yaml.encode(answers | {BINDINGS: response(answers[BINDINGS])}))
    return auditing.consistent_evidence(folder)


def statuses(evidence):
    return sorted((row.aspect, row.status) for row in auditing.judge(evidence).results if row.control == CONTROL)


def test_a_cluster_whose_bindings_cannot_be_listed_is_unknown(tmp_path):
    evidence = collect_live(tmp_path, lambda _: {"status": 403, "body": {"kind": "Status", "message": "forbidden"}})
    assert statuses(evidence) == [("design", "not_applicable"), ("implementation", "unknown")]


def test_public_evidence_contains_no_names_of_users(tmp_path):
    names = ("zoe@my-org.example", "arn:aws:iam::1:user/yuri", "https://id.example#xena", "oidc:wanda")
    bindings = [bind("edit", f"User {name}", "") for name in names]
    evidence = collect_live(tmp_path, lambda listed: listed | {"items": bindings})

    public = anonymize(evidence)

    assert len(public.live.cluster_user) == len(names)
    assert statuses(public) == statuses(evidence)
    assert [name for name in (b"zoe", b"yuri", b"xena", b"wanda") if name in documents.encode(public)] == []
