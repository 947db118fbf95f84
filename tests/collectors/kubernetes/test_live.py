"""A running cluster: what it answers, and every way in which it does not."""

import json
import time
from importlib.util import find_spec

import msgspec
import pytest
import yaml

from auditor import collectors
from auditor.collect.resolve.images_in_production import production_images
from auditor.collectors import kubernetes
from auditor.collectors.kubernetes import resources
from auditor.collectors.kubernetes.live import api, collecting, login, rights
from auditor.errors import ConfigurationError
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.model.gap import Gap
from auditor.readers.http import client
from auditor.readers.http.errors import RequestError
from auditor.readers.http.response_store import ResponseStore
from tests import answering, auditing
from tests.collectors.kubernetes.api_server import (
    BASE,
    PODS,
    kubeconfig,
    page,
    pod,
    serve,  # noqa: F401 (fixtures)
    server_of,
)

# ruff: noqa: F811

ANSWERS = msgspec.yaml.decode((BASE / answering.NAME).read_bytes())
LISTS = [request for request in ANSWERS if "?limit=" in request]
FORBIDDEN = {"status": 403, "body": {"kind": "Status", "message": "forbidden: User reader cannot list it"}}


def changed(tmp_path, **changes):
    """The statuses of the base once the cluster answers some questions otherwise."""
    folder = auditing.lay(BASE, None, tmp_path / "tree")
    (folder / answering.NAME).write_bytes(msgspec.yaml.encode(ANSWERS | changes))
    return auditing.audit(folder)


@pytest.fixture(scope="module")
def before(tmp_path_factory):
    return auditing.statuses(auditing.audit(auditing.lay(BASE, None, tmp_path_factory.mktemp("before") / "tree")))


@pytest.mark.parametrize("request_", [*LISTS, "GET kubernetes://default/apis"])
def test_without_a_right_results_are_unknown_and_nothing_else(request_, before, tmp_path):
    """Whichever it is, and what the manifests promise is judged as before."""
    after = auditing.statuses(changed(tmp_path, **{request_: FORBIDDEN}))
    turned = {row: status for row, status in after.items() if before.get(row) != status}
    assert set(turned.values()) <= {"unknown"}, turned
    assert {row[1] for row, status in before.items() if status != after.get(row)} <= {"implementation"}


def test_a_missing_right_is_named_with_what_grants_it(tmp_path):
    """In the gap, and by `auditor doctor` for every kind at once."""
    request = next(resource for resource in LISTS if "clusterpolicies" in resource)
    folder = auditing.lay(BASE, None, tmp_path / "tree")
    (folder / answering.NAME).write_bytes(msgspec.yaml.encode(ANSWERS | {request: FORBIDDEN}))
    [gap] = [gap for gap in auditing.collect(folder).gaps if gap.kind == "admission_coverage"]
    assert gap.reason == (
        "Cannot list clusterpolicies.kyverno.io: The permission to list /apis/kyverno.io/v1/clusterpolicies is missing."
    )
    assert gap.hint == "Run `auditor init --kubernetes` to print the required role."


def test_without_past_analyses_only_what_rests_on_them_is_open(tmp_path):
    """An older recording has no such list."""
    request = next(resource for resource in LISTS if "analysisruns" in resource)
    folder = auditing.lay(BASE, None, tmp_path / "tree")
    (folder / answering.NAME).write_bytes(msgspec.yaml.encode({k: v for k, v in ANSWERS.items() if k != request}))
    turned = {key for key, status in auditing.statuses(auditing.audit(folder)).items() if status == "unknown"}
    steps = {f"default/prod/Rollout/app#step {number}" for number in (1, 3)}
    assert {row[2] for row in turned if row[0] == "rollouts.analysis_can_fail"} == steps
    assert {row[0] for row in turned if row[1] == "implementation"} == {"rollouts.analysis_can_fail"}


def test_a_version_that_is_not_known_is_a_gap(tmp_path):
    """A kind that the cluster has in another version may hold a policy; one that it has not holds none."""
    groups = {"groups": [{"name": "kyverno.io", "versions": [{"version": "v9"}]}]}
    lists = {"resources": [{"name": "clusterpolicies"}]}
    asked = {"GET kubernetes://default/apis": groups, "GET kubernetes://default/apis/kyverno.io/v9": lists}
    found = {
        (row.aspect, row.status)
        for row in changed(tmp_path, **asked).results
        if row.control == "signatures.admission_policy"
    }
    assert found == {("design", "pass"), ("implementation", "unknown")}


def names(pages):
    return [item["metadata"]["name"] for page in pages for item in page.value["items"]]


def test_a_list_is_read_page_by_page(serve):
    """With the mark that the server gave, and each page is kept under its number."""
    server, asking = serve(lambda path: page("b") if "continue=" in path else page("a", more="x/y="))
    found = list(asking.read_pages("/api/v1/pods"))
    assert names(found) == ["a", "b"]
    assert server.asked == [(PODS, "Bearer secret"), (f"{PODS}&continue=x%2Fy%3D", "Bearer secret")]
    assert [asking.context.sources[item.source].uri for item in found] == [
        f"kubernetes://default{PODS}",
        f"kubernetes://default{PODS}#2",
    ]


def test_a_list_that_grew_too_old_is_read_again_once(serve):
    """A server that says so every time leaves it unread."""
    gone = [(410, {"kind": "Status", "message": "too old"})]
    _, asking = serve(lambda path: (gone.pop() if gone else page("b")) if "continue=" in path else page("a", more="x"))
    assert names(asking.read_pages("/api/v1/pods")) == ["a", "b"]
    _, asking = serve(lambda path: (410, {"message": "too old"}) if "continue=" in path else page("a", more="x"))
    with pytest.raises(RequestError, match=r"Cluster `default` returned status 410 for /api/v1/pods: too old"):
        list(asking.read_pages("/api/v1/pods"))


@pytest.mark.parametrize("body", [[], {}, {"kind": "PodList"}, "text", None])
def test_an_answer_that_is_no_list_is_unread(serve, body):
    """Whatever answers there."""
    _, asking = serve(lambda _: (200, body))
    with pytest.raises(RequestError, match="is not a list"):
        list(asking.read_pages("/api/v1/pods"))


def test_only_what_is_judged_is_kept_of_an_object(serve):
    """Not what something else makes, which is listed too, and no copies of what was applied."""
    copied = {"kubectl.kubernetes.io/last-applied-configuration": "{}", "a": "b"}
    made = pod("made", ownerReferences=[{"kind": "ReplicaSet", "name": "app", "controller": True}])
    owners = [{"kind": "Database", "controller": True}]  # a Pod without any was made by hand
    alone = pod("alone", annotations=copied, ownerReferences=owners)
    status, listed = page()
    _, asking = serve(lambda _: (status, listed | {"items": [made, alone]}))
    [found] = asking.read_pages("/api/v1/pods")
    assert found.value["items"] == [
        {
            "metadata": {"name": "alone", "namespace": "prod", "ownerReferences": owners},
            "spec": {},
            "status": {"phase": "Running"},
        }
    ]


def test_what_pods_run_is_told_of_the_workload_that_made_them(tmp_path):
    """By digest, whatever tag the workload names; what has stopped runs no more. A registry is asked about it."""
    digests = [f"sha256:{letter * 64}" for letter in "abc"]
    owner = {"controller": True, "kind": "Rollout", "name": "app"}
    made = {"metadata": {"name": "app-1", "namespace": "prod", "ownerReferences": [owner]}}
    states = [{"running": {}}, {"running": {}}, {"terminated": {}}]
    named = [
        "ghcr.io/my-org/my-app@sha256:4c9a75cca717efb68c856f26ba8250737f44e6980d33193c94fa0b8e9cd7618c",
        "ghcr.io/my-org/my-app:v0",
        "",
    ]
    pods = [
        pod(f"app-1-{number}", ownerReferences=[{"controller": True, "kind": "ReplicaSet", "name": "app-1"}])
        | {
            "spec": {"containers": [{"name": "app", "image": image}]},
            "status": {"containerStatuses": [{"name": "app", "state": state, "imageID": f"ghcr.io/x@{digest}"}]},
        }
        for number, (digest, state, image) in enumerate(zip(digests, states, named, strict=True))
    ]
    listed = {"apiVersion": "v1", "metadata": {}}
    folder = auditing.lay(BASE, None, tmp_path / "tree")
    asked = {
        f"GET kubernetes://default{PODS}": {**listed, "kind": "PodList", "items": pods},
        "GET kubernetes://default/apis/apps/v1/replicasets?limit=500": {
            **listed,
            "apiVersion": "apps/v1",
            "kind": "ReplicaSetList",
            "items": [made],
        },
    }
    (folder / answering.NAME).write_bytes(msgspec.yaml.encode(ANSWERS | asked))
    evidence = auditing.collect(folder)
    assert not [identity for identity in evidence.live.workload if "/Pod/" in identity]
    containers = evidence.live.workload["default/prod/Rollout/app"].containers
    pinned = named[0].partition("@")[2]
    assert [each.running for each in containers] == [[pinned], [digests[1]]]
    named = production_images(evidence.live.workload.items(), {}, {}, [], evidence.scope)
    assert [digest.reference for digest in named if digest.observed] == [
        f"ghcr.io/my-org/my-app@{digest}" for digest in (pinned, digests[1])
    ]


def test_init_and_ephemeral_containers_run_too(serve):
    """The first kind has ended when the others run; the second stands in no workload, so its image is kept."""
    made = {"ownerReferences": [{"kind": "Job", "name": "app", "controller": True}]}
    kinds = {"init": "terminated", "": "running", "ephemeral": "running"}
    spec = {
        f"{kind}Containers" if kind else "containers": [{"name": f"{kind}-a", "image": f"{kind}:v1"}] for kind in kinds
    }
    status = {
        f"{kind}ContainerStatuses" if kind else "containerStatuses": [
            {"name": f"{kind}-a", "state": {state: {}}, "imageID": f"x@sha256:{kind}"}
        ]
        for kind, state in kinds.items()
    }
    status["ephemeralContainerStatuses"].append({"name": "gone", "state": {"terminated": {}}, "imageID": "x@sha256:0"})
    spec["ephemeralContainers"].append({"name": "gone", "image": "x"})
    _, listed = page()
    _, asking = serve(lambda _: (200, listed | {"items": [pod("a", **made) | {"spec": spec, "status": status}]}))
    [found] = asking.read_pages("/api/v1/pods")
    assert [(each["owner"], each["role"], each["image"], each["digest"]) for each in found.value["running"]] == [
        ("prod/Job/app", kind or "container", f"{kind}:v1", f"sha256:{kind}") for kind in kinds
    ]


def test_a_deployment_that_lends_its_template_has_what_the_rollout_runs(tmp_path):
    """The Rollout names no image itself."""
    folder = auditing.lay(BASE, auditing.FIXTURES / "traps/kubernetes/R13-live-scaled-down", tmp_path / "tree")
    answers = msgspec.yaml.decode((folder / answering.NAME).read_bytes())
    owner = {"ownerReferences": [{"kind": "Rollout", "name": "app", "controller": True}]}
    spec = {"containers": [{"name": "app", "image": "ghcr.io/my-org/my-app:v0"}]}
    runs = {"containerStatuses": [{"name": "app", "state": {"running": {}}, "imageID": "x@sha256:0"}]}
    answers[f"GET kubernetes://default{PODS}"]["items"] = [pod("app-1", **owner) | {"spec": spec, "status": runs}]
    (folder / answering.NAME).write_bytes(msgspec.yaml.encode(answers))
    container = auditing.collect(folder).live.workload["default/prod/Deployment/app"].containers[-1]
    assert container.running == ["sha256:0"]


def test_every_value_has_the_line_that_a_report_quotes(serve):
    """The tree of an answer and its text agree."""
    _, asking = serve(lambda _: page("a", "b"))
    [found] = asking.read_pages("/api/v1/pods")
    node = found.tree().get("items", 1, "metadata", "name")
    assert (node.text, node.line, node.pointer) == (
        "b",
        found.at("items", 1, "metadata", "name").line,
        "/items/1/metadata/name",
    )
    assert '"name": "b"' in json.dumps(found.value, indent=2).split("\n")[node.line - 1]


def test_a_server_that_goes_away_is_not_asked_for_the_rest(serve, monkeypatch):
    """Neither one that stumbles again and again, nor one that takes too long: each list would wait for itself."""
    server, asking = serve(lambda path: (500, {}) if "pods" in path else page())
    for _ in range(api.MAX_STUMBLES):
        with pytest.raises(RequestError, match="returned status 500"):
            list(asking.read_pages("/api/v1/pods"))
    asked = len(server.asked)
    with pytest.raises(RequestError, match="returned status 500"):
        list(asking.read_pages("/api/v1/namespaces"))
    assert len(server.asked) == asked
    monkeypatch.setattr(api, "LONGEST", -1.0)
    server, asking = serve(lambda _: page())
    with pytest.raises(RequestError, match="took longer than"):
        list(asking.read_pages("/api/v1/pods"))
    assert server.asked == []


def test_a_server_that_is_away_leaves_everything_unread(monkeypatch, tmp_path):
    """Nothing passes, and nothing waits for ever."""
    monkeypatch.setattr(client, "_pause", lambda _: 0)
    context = CollectContext(
        tmp_path, "2026-11-24T14:30:00Z", Scope(organization="o"), answers=ResponseStore(tmp_path / "kept")
    )
    with server_of(None) as server:
        monkeypatch.setattr(api, "login", lambda _: login.Login(server.url))
        found = list(collecting.collect(kubernetes.Config(context="x", manifests=["a"]), context))
    asked = set(kubernetes.OBSERVED) - {"secret", "probe"}
    assert {gap.kind for gap in found if isinstance(gap, Gap)} == asked
    assert len(found) == len(asked)
    assert all("did not respond" in gap.reason and gap.origin == "live" for gap in found)


needs_client = pytest.mark.skipif(find_spec("kubernetes") is None, reason="needs the extra `kubernetes`")


def plugin(script):
    return {"exec": {"apiVersion": "client.authentication.k8s.io/v1", "command": "sh", "args": ["-c", script]}}


SAYS = json.dumps(
    {"apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential", "status": {"token": "of-plugin"}}
)


@needs_client
@pytest.mark.parametrize(
    ("user", "token"), [({"token": "of-file"}, "of-file"), (plugin(f"echo '{SAYS}'"), "of-plugin"), ({}, "")]
)
def test_a_kubeconfig_says_how_to_log_in(tmp_path, monkeypatch, user, token):
    """By itself, or by a program that it names."""
    kubeconfig(tmp_path, monkeypatch, user)
    found = login.login("x")
    assert (found.server, found.token) == ("https://cluster.invalid", token)
    assert token not in repr(found) or not token


@needs_client
@pytest.mark.parametrize(
    ("user", "cluster", "reason"),
    [
        (plugin("echo no such profile >&2; exit 3"), {}, "no such profile"),
        (plugin("echo hello"), {}, "provides no credentials"),
        ({}, {"insecure-skip-tls-verify": True}, "does not verify the certificate of the server"),
        ({}, {"certificate-authority": "/no/such/file"}, "provides no credentials"),
    ],
)
def test_a_login_that_fails_says_why(tmp_path, monkeypatch, user, cluster, reason):
    """Before anything is sent."""
    kubeconfig(tmp_path, monkeypatch, user, **cluster)
    with pytest.raises(RequestError, match=reason):
        login.login("x")


@needs_client
def test_a_context_that_is_not_there_is_named(tmp_path, monkeypatch):
    """It may be misspelt, or there is no kubeconfig at all."""
    kubeconfig(tmp_path, monkeypatch, {})
    with pytest.raises(RequestError, match="The kubeconfig contains no context `y`") as refused:
        login.login("y")
    assert "kubectl config get-contexts" in refused.value.hint
    monkeypatch.setenv("KUBECONFIG", str(tmp_path / "nothing"))
    with pytest.raises(RequestError, match="The kubeconfig contains no context `x`") as refused:
        login.login("x")
    assert "Set `KUBECONFIG`" in refused.value.hint


@needs_client
def test_a_login_that_asks_something_is_ended(tmp_path, monkeypatch):
    """Nobody is there to answer. What the program started ends with it."""
    monkeypatch.setattr(login, "PATIENCE", 3.0)
    kubeconfig(tmp_path, monkeypatch, plugin(f"sleep 60 & echo $! > {tmp_path}/child; wait"))
    begun = time.monotonic()
    with pytest.raises(RequestError, match="may wait for input"):
        login.login("x")
    assert time.monotonic() - begun < 20


def test_the_role_allows_lists_and_no_secret():
    """Of exactly what is asked for."""
    *_, role = yaml.safe_load_all(kubernetes.grants())
    assert {verb for rule in role["rules"] for verb in rule["verbs"]} == {"list"}
    assert "secrets" not in {resource for rule in role["rules"] for resource in rule["resources"]}
    assert next(rule for rule in role["rules"] if "configmaps" in rule["resources"])["resourceNames"]


def test_manifests_and_cluster_are_read_apart():
    """Under one name; two ways to one cluster are a mistake."""
    config = kubernetes.Config
    both = kubernetes.merge([config(manifests=["a"], context="x"), config(manifests=["b"])])
    assert [(item.manifests, item.context, kubernetes.aspects(item)) for item in both] == [
        (["a", "b"], "", ("design",)),
        (["a", "b"], "x", ("implementation",)),
    ]
    assert [merged.live for merged in kubernetes.merge([config(context="x")])] == [True]
    assert [merged.live for merged in kubernetes.merge([config()])] == [False]
    with pytest.raises(ConfigurationError, match="two different connections"):
        kubernetes.merge([config(context="x"), config(context="y")])


def test_doctor_names_missing_rights(serve, monkeypatch, tmp_path):
    """With the kinds of fact that stay unread, tried on one object of each kind."""
    groups = {"groups": [{"name": "apps", "versions": [{"version": "v1"}]}]}
    lists = {"resources": [{"name": "deployments"}]}

    def answer(path):
        if path == "/apis":
            return 200, groups
        if path == "/apis/apps/v1":
            return 200, lists
        return (403, {"message": "no"}) if "pods" in path or "secrets" in path else page()

    _, asking = serve(answer)
    access = rights.access(kubernetes.Config(context="x", secrets=True), asking.context)
    assert access.missing == {"to list pods": {"workload"}, "to list secrets": {"secret"}}
    assert "--with-secrets" in access.errors[-1]
    assert access.count == 5
    assert access.owner == "7 resource types in cluster default"
    assert access.tried
    assert collectors.load("kubernetes").access is not None
    _, asking = serve(lambda path: (403, {"message": "no"}) if "?" in path else answer(path))
    access = rights.access(kubernetes.Config(context="x", manifests=["a"]), asking.context)
    assert "applied" in access.missing["to list deployments.apps"]
    assert "applied" not in access.missing["to list pods, replicationcontrollers"]


def served(folder):
    """The manifests of a folder as the lists that a cluster would answer."""
    groups, answers = {}, {}
    found = [
        manifest
        for path in sorted(folder.rglob("*.yaml"))
        for manifest in yaml.safe_load_all(path.read_text())
        if manifest
    ]
    for resource in resources.RESOURCES:
        start = (
            f"GET kubernetes://default/{f'apis/{resource.group}' if resource.group else 'api'}/{resource.versions[0]}"
        )
        if resource.group:
            groups.setdefault(resource.group, resource.versions[0])
            answers.setdefault(
                f"GET kubernetes://default/apis/{resource.group}/{groups[resource.group]}", {"resources": []}
            )
            if resource.versions[0] != groups[resource.group]:
                continue  # exceptions, which no base has
            answers[start]["resources"].append({"name": resource.plural})
        version = f"{resource.group}/{resource.versions[0]}".removeprefix("/")
        kept = [
            it
            for it in found
            if it.get("kind") == resource.kind and it["apiVersion"].rpartition("/")[0] == resource.group
        ]
        for name in resource.names or [""]:
            query = f"&fieldSelector=metadata.name%3D{name}" if name else ""
            items = [it for it in kept if not name or it["metadata"]["name"] == name]
            body = {"apiVersion": version, "kind": f"{resource.kind}List", "metadata": {}, "items": items}
            answers[f"{start}/{resource.plural}?limit=500{query}"] = body
    listed = [{"name": name, "versions": [{"version": version}]} for name, version in groups.items()]
    return answers | {"GET kubernetes://default/apis": {"groups": listed}}


def webhook(kind, name, service, **more):
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"], "operations": ["CREATE", "UPDATE"]}
    hook = {"name": name, "clientConfig": {"service": {"name": service}}, "failurePolicy": "Fail", "rules": [rule]}
    return {
        "apiVersion": "admissionregistration.k8s.io/v1",
        "kind": f"{kind}WebhookConfiguration",
        "metadata": {"name": name},
        "webhooks": [hook | more],
    }


KYVERNO = [
    webhook(kind, f"kyverno-resource-{kind.lower()}-webhook-cfg", "kyverno-svc") for kind in ("Mutating", "Validating")
]
IMAGES = [
    resource | {"webhooks": [resource["webhooks"][0] | {"name": "ivpol.validate.kyverno.svc-fail"}]}
    for resource in KYVERNO
]
INCLUDE = {"matchExpressions": [{"key": "policy.sigstore.dev/include", "operator": "In", "values": ["true"]}]}
SIGSTORE = [webhook("Validating", "policy.sigstore.dev", "webhook", namespaceSelector=INCLUDE)]


@pytest.mark.parametrize(
    ("base", "webhooks"),
    [("kyverno", KYVERNO), ("kyverno-images", IMAGES), ("policy-controller", SIGSTORE), ("connaisseur", [])],
)
def test_each_engine_counts_only_where_the_cluster_asks_it(base, webhooks, tmp_path):
    """The same policies pass in the cluster as in the files; without a webhook they verify nothing there."""
    control = "signatures.admission_policy"
    for status in ("pass", "fail"):
        folder = auditing.lay(auditing.FIXTURES / "base" / base, None, tmp_path / status)
        (folder / "hooks.yaml").write_text(yaml.safe_dump_all(webhooks))
        answers = served(folder)
        for request in answers if status == "fail" else ():
            if "webhookconfigurations?" in request:
                answers[request]["items"] = []
        (folder / answering.NAME).write_bytes(msgspec.yaml.encode(answers))
        (folder / "hooks.yaml").unlink()
        settings = msgspec.yaml.decode((folder / "auditor.yaml").read_bytes())
        settings["sources"]["kubernetes"]["context"] = "production"
        (folder / "auditor.yaml").write_bytes(msgspec.yaml.encode(settings))
        found = {(row.aspect, row.status) for row in auditing.audit(folder).results if row.control == control}
        assert found == {("design", "pass"), ("implementation", status)}


@needs_client
def test_a_pod_logs_in_with_its_own_account(tmp_path, monkeypatch):
    """With the token and the authority that Kubernetes puts into it; here files of the test stand for them."""
    from kubernetes import config
    from kubernetes.config.incluster_config import InClusterConfigLoader

    (tmp_path / "token").write_text("of-pod")
    (tmp_path / "ca.crt").write_text("PEM")
    place = {"KUBERNETES_SERVICE_HOST": "cluster.invalid", "KUBERNETES_SERVICE_PORT": "443"}
    loader = InClusterConfigLoader(str(tmp_path / "token"), str(tmp_path / "ca.crt"), environ=place)
    monkeypatch.setattr(config, "load_incluster_config", loader.load_and_set)
    found = login._read_credentials("")
    assert (found.server, found.authority, found.token) == ("https://cluster.invalid:443", "PEM", "of-pod")
