"""A list that a cluster refuses is not empty, and an account can be limited to some namespaces."""

import json
import re
from urllib.parse import urlsplit

import msgspec
import pytest
import yaml

from auditor.analysis.questions import build_questions
from auditor.collectors.kubernetes.live import api, login
from auditor.collectors.kubernetes.resources import RESOURCES
from auditor.readers.http.response_store import ResponseStore
from tests import answering, auditing
from tests.collectors.kubernetes.api_server import BASE, server_of

ANSWERS = msgspec.yaml.decode((BASE / answering.NAME).read_bytes())
START = "GET kubernetes://default"
FORBIDDEN = {"kind": "Status", "message": "forbidden"}
WEBHOOKS = ("mutatingwebhookconfigurations", "validatingwebhookconfigurations")
TAGGED = {"spec": {"containers": [{"name": "mail", "image": "ghcr.io/my-org/mail:v1"}]}}
MAIL = {"metadata": {"name": "mail", "namespace": "prod"}, "spec": {"template": TAGGED}}


def refuse(answers, *plurals):
    """Return the text of recorded responses in which these lists are refused."""
    keys = (key for key in answers if key.split("?")[0].endswith(plurals))
    return msgspec.json.encode(answers | {key: {"status": 403, "body": FORBIDDEN} for key in keys})


def audit_without(folder, *plurals):
    """Return the report of the example cluster if it refuses these lists."""
    (auditing.lay(BASE, None, folder) / answering.NAME).write_bytes(refuse(ANSWERS, *plurals))
    return auditing.audit(folder)


def list_decided(report):
    return {(key, status) for key, status in auditing.statuses(report).items() if status in {"pass", "fail"}}


@pytest.fixture(scope="module")
def complete(tmp_path_factory):
    return audit_without(tmp_path_factory.mktemp("complete") / "tree")


def test_refused_webhooks_are_not_reported_as_missing(complete, tmp_path):
    """Neither a finding nor the reason of an unknown result states that the cluster has no webhook."""
    report = audit_without(tmp_path / "tree", *WEBHOOKS)
    assert list_decided(report) < list_decided(complete)
    assert b"has no webhook" not in msgspec.json.encode(report.results)


@pytest.mark.parametrize(
    "plurals",
    [
        WEBHOOKS,
        ("/namespaces", "/deployments", "/leases"),
        ("/pods", "/analysisruns", "/analysistemplates"),
        ("/roles", "/rolebindings", "/serviceaccounts", "/configmaps", "/clusterpolicies"),
    ],
)
def test_one_question_names_all_refused_lists_and_the_role(plurals, complete, tmp_path):
    """It also stands for what follows from them, such as the unknown version of Kyverno."""
    report = audit_without(tmp_path / "tree", *plurals)
    [question] = [each for each in report.questions if each.id not in {it.id for it in complete.questions}]
    named = {f"/{name}" for name in re.findall(r"`(\w+)", question.text.partition(": ")[2])}
    assert named == {f"/{name.lstrip('/')}" for name in plurals}
    assert question.answers[0].text == "Run `auditor init --kubernetes` to print the required role."
    assert set(question.results) == {index for index, each in enumerate(report.results) if each.status == "unknown"}


def test_a_refused_list_does_not_depend_on_the_wording_of_its_hint(complete, tmp_path, monkeypatch):
    monkeypatch.setattr(api, "ROLE", "Ask for the role.")
    report = audit_without(tmp_path / "tree", "/pods", "/analysisruns")
    [question] = [each for each in report.questions if each.id not in {it.id for it in complete.questions}]
    assert "2 resource types" in question.text


def test_each_refused_list_keeps_the_id_and_fingerprint_of_its_confirmation(tmp_path):
    """Earlier releases had a question for each list, because their gaps had no topic."""
    report = audit_without(tmp_path / "tree", "/deployments", "/roles")
    gaps = [msgspec.structs.replace(gap, topic=msgspec.UNSET) for gap in report.gaps]
    now, earlier = (
        {(each.id, each.fingerprint) for each in build_questions(it)}
        for it in (report, msgspec.structs.replace(report, gaps=gaps))
    )
    assert now == earlier
    assert len(now) > len(report.questions)


@pytest.mark.parametrize(
    ("trap", "plural"),
    [
        ("R13-live", "/rollouts"),
        ("R01-live-flagger", "/canaries"),
        ("digest-live-attached", "/pods"),
        ("digest-live-attached", "/replicasets"),
        ("guard-deployer-controllers", "/kustomizations"),
    ],
)
def test_a_result_that_depends_on_the_objects_of_a_refused_list_is_unknown(trap, plural, tmp_path):
    """A ban may block the Deployment of a Rollout, a Pod may have a debug container, and Flux may use an account."""
    folder = auditing.lay(BASE, auditing.FIXTURES / "traps/kubernetes" / trap, tmp_path / "tree")
    before, path = auditing.audit(folder), folder / answering.NAME
    path.write_bytes(refuse(msgspec.yaml.decode(path.read_bytes()), plural))
    assert list_decided(auditing.audit(folder)) < list_decided(before)


def test_a_refused_list_adds_no_mark_and_only_one_question_to_the_demo():
    """Its exemption in a manifest concerns only some services, and its accounts may change the admission controller."""
    refused = {"GET kubernetes://production/apis/apps/v1/deployments?limit=500": {"status": 403, "body": FORBIDDEN}}
    before, after = (auditing.judge(auditing.demo(answers)) for answers in ({}, refused))
    for earlier, row in zip(
        *(sorted(it.readiness.services, key=lambda row: row.name) for it in (before, after)), strict=True
    ):
        assert row.prerequisites["signatures"].mark in {earlier.prerequisites["signatures"].mark, "unknown"}
    assert len({each.id for each in after.questions} - {each.id for each in before.questions}) == 1


def answer_only_in_prod(path):
    """Answer like the example cluster with the Deployment `mail`, for an account with a RoleBinding in `prod`."""
    if "?" not in path:
        return 200, ANSWERS[START + path]
    if "/namespaces/prod/" not in path:
        return 403, FORBIDDEN
    listed = ANSWERS[START + path.replace("/namespaces/prod/", "/")]
    items = [each for each in listed["items"] if each["metadata"]["namespace"] == "prod"]
    return 200, listed | {"items": items + [MAIL] * (listed["kind"] == "DeploymentList")}


@pytest.fixture
def audit_limited(tmp_path, monkeypatch):
    """`audit_limited(namespace, declared)` returns the report and the requested paths, and records to `recorded`."""

    def audit(namespace, declared):
        production = {"images": ["ghcr.io/my-org/*"]} | ({"namespaces": declared} if declared else {})
        sources = {"kubernetes": {"context": "x"}}
        configuration = {"organization": "my-org", "scope": {"production": production}, "sources": sources}
        (tmp_path / "auditor.yaml").write_text(yaml.safe_dump(configuration))
        with server_of(answer_only_in_prod) as server:
            monkeypatch.setattr(api, "login", lambda _: login.Login(server.url, namespace=namespace))
            evidence = auditing.collect(tmp_path, responses=ResponseStore(tmp_path / "recorded"))
        return auditing.judge(evidence), [urlsplit(path).path for path, _ in server.asked]

    return audit


@pytest.mark.parametrize(("namespace", "declared"), [("prod", []), ("", ["prod", "payments", "prod-*"])])
def test_the_workloads_of_a_named_namespace_are_evaluated(audit_limited, namespace, declared):
    """Admission and the other namespaces stay unknown."""
    report, paths = audit_limited(namespace, declared)
    statuses = auditing.statuses(report)
    for control in ("digests.running_by_digest", "rollouts.production_uses_rollouts"):
        assert statuses[control, "implementation", "default/prod/Deployment/mail"] == "fail"
        assert statuses[control, "implementation", "default"] == "unknown"
    assert {status for key, status in statuses.items() if key[0] == "signatures.admission_policy"} == {"unknown"}
    assert (
        sum(each.text.startswith("Workloads were read only in the namespace `prod`.") for each in report.questions) == 1
    )
    assert {path.split("/")[-2] for path in paths if "/namespaces/" in path} == {"prod", *declared} - {"prod-*"}


def test_without_a_named_namespace_the_question_explains_how_to_name_one(audit_limited):
    """The default names of production are not tried."""
    report, paths = audit_limited("", [])
    assert not [path for path in paths if "/namespaces/" in path]
    assert any("set the namespace of its context" in each.answers[0].text for each in report.questions)


def test_the_number_of_namespaces_that_are_tried_is_limited(audit_limited, monkeypatch):
    monkeypatch.setattr(api, "MAX_NAMESPACES", 2)
    _, paths = audit_limited("prod", [f"team-{number}" for number in range(30)])
    assert 0 < sum("/namespaces/" in path for path in paths) <= 2 * sum(each.is_read_by_namespace for each in RESOURCES)


def test_a_replay_reads_the_same_namespaces_without_a_kubeconfig(audit_limited, tmp_path):
    report, _ = audit_limited("prod", [])
    replayed = auditing.judge(auditing.collect(tmp_path, responses=ResponseStore(tmp_path / "recorded", replay=True)))
    assert auditing.statuses(replayed) == auditing.statuses(report)
    assert "default/prod/Deployment/mail" in json.dumps(list(auditing.statuses(replayed)))


def test_an_earlier_recording_is_not_searched_for_namespaces(tmp_path):
    """It lacks these requests, and is complete without them."""
    audit_without(tmp_path / "tree", "/pods")
    responses = answering.recorded(tmp_path / "tree")
    auditing.collect(tmp_path / "tree", responses=responses)
    assert not responses.unrecorded
