"""Simulated clusters behind the contexts of a kubeconfig, and the objects that run in them."""

import copy
import json
from contextlib import ExitStack

import pytest
import yaml

from auditor.collectors.kubernetes.live import api, login
from auditor.readers.http.errors import RequestError
from tests import answering
from tests.collectors.kubernetes.api_server import BASE, server_of, serving_objects

DIGEST = "@sha256:" + "5a" * 32
IMAGE_ID = "@sha256:" + "9d" * 32
"""The digest that the container runtime reports."""
SIGNS = {"pass": "✓", "fail": "✕", "unknown": "?", "partial": "!"}
COLUMNS = ("signatures", "digests", "migrations", "rollouts", "attestations")


def protected():
    """Return a cluster with Kyverno, whose namespace `prod` has a Rollout of ghcr.io/my-org/my-app and all policies."""
    lists = (each for each in yaml.safe_load((BASE / answering.NAME).read_text()).values() if each.get("items"))
    return [
        {"apiVersion": each["apiVersion"], "kind": each["kind"].removesuffix("List"), **copy.deepcopy(item)}
        for each in lists
        for item in each["items"]
    ]


def named(objects, name):
    return next(each for each in objects if each["metadata"]["name"] == name)


def namespace(name):
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}}


def deployment(place, image):
    """Return the Deployment NAMESPACE/NAME."""
    space, name = place.split("/")
    template = {"metadata": {"labels": {"app": name}}, "spec": {"containers": [{"name": name, "image": image}]}}
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": name, "namespace": space},
        "spec": {"replicas": 1, "selector": {"matchLabels": {"app": name}}, "template": template},
    }


def owned(kind, name, owner):
    """Return a ReplicaSet, Job or Pod that has the template of its owner."""
    template = copy.deepcopy(owner["spec"].get("jobTemplate", owner)["spec"]["template"])
    reference = {"apiVersion": owner["apiVersion"], "kind": owner["kind"], "name": owner["metadata"]["name"]}
    owners = [reference | {"controller": True}]
    return {
        "apiVersion": {"ReplicaSet": "apps/v1", "Job": "batch/v1", "Pod": "v1"}[kind],
        "kind": kind,
        "metadata": {"name": name, "namespace": owner["metadata"]["namespace"], "ownerReferences": owners},
        "spec": template["spec"] if kind == "Pod" else {"template": template},
    }


def start(pod, state="running", **spec):
    """Return a Pod whose containers have a state. `spec`: what differs from its template."""
    pod["spec"] |= spec
    pod["status"] = {
        f"{key[:-1]}Statuses": [
            {"name": each["name"], "state": {state: {}}, "imageID": f"runtime{IMAGE_ID}"} for each in containers
        ]
        for key, containers in pod["spec"].items()
        if key.lower().endswith("containers")
    }
    return pod


def revision(workload, name="a", **pod):
    """Return a ReplicaSet with the current template of a workload, and its Pod."""
    replica_set = owned("ReplicaSet", f"{workload['metadata']['name']}-{name}", workload)
    return [replica_set, start(owned("Pod", f"{replica_set['metadata']['name']}-x7k2p", replica_set), **pod)]


def running(**images):
    """Return Deployments with their namespaces. A key is NAMESPACE__NAME, with `_` for `-`."""
    found = [deployment(key.replace("__", "/").replace("_", "-"), image) for key, image in images.items()]
    return [*map(namespace, dict.fromkeys(each["metadata"]["namespace"] for each in found)), *found]


@pytest.fixture
def clusters(monkeypatch, tmp_path):
    """Return a function that starts a cluster for a context, and returns its server. Another call replaces the objects.
    Without objects, the cluster rejects the credentials. `refused`: the resources that it does not list."""
    servers, answers, refusals = {}, {}, {}

    def log_in(context):
        if context not in servers:
            raise RequestError(f"The kubeconfig contains no context `{context}`.", "Use one of its contexts.")
        return login.Login(servers[context].url, token="made-up-bearer")

    monkeypatch.setattr(api, "login", log_in)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path.parent / f"{tmp_path.name}-cache"))
    with ExitStack() as stack:

        def start(context, objects, refused=(), time=None):
            def answer(path):
                is_refused = any(f"/{name}?" in path for name in refusals[context])
                return (403, {"message": "forbidden"}) if is_refused else answers[context](path)

            refusals[context] = refused
            answers[context] = serving_objects(objects) if objects is not None else lambda _: (401, {})
            if context not in servers:
                servers[context] = stack.enter_context(server_of(answer, time))
            return servers[context]

        yield start


def report_of(auditor, *options):
    return json.loads(auditor("audit", "--format", "json", *options).out)


def marks(report):
    """Return the marks of each row, by the last part of its name."""
    return {
        row["name"].rpartition("/")[2]: "".join(
            SIGNS.get(mark, "–") for mark in (row["people"], *(row["prerequisites"][name]["mark"] for name in COLUMNS))
        )
        for row in report["readiness"]["services"]
    }


def subjects(report, status, aspect=""):
    """Return the control and the resource of each result with a status."""
    found = (each for each in report["results"] if each["status"] == status and aspect in ("", each["aspect"]))
    return {(each["control"], each["subject"]) for each in found}


def flat(text):
    return " ".join(text.split())
