"""A repository that Argo CD deploys, with its cluster."""

import copy
from datetime import UTC, datetime

import yaml

from tests.cli.clusters.running_clusters import DIGEST, deployment, namespace
from tests.helpers.repositories import git

CONTEXT = ("--context", "prod-us")
REMOTE = "https://github.com/my-org/platform"
MATCHES, MERGED, IN_SYNC = "audit.cluster_matches_files", "duties.synced_commit_merged", "audit.deliveries_in_sync"
ACCOUNTED = "audit.containers_accounted"
PAY = "default/deliveries/Application/pay"
OTHER_DIGEST = "@sha256:" + "6b" * 32
RBAC = "rbac.authorization.k8s.io"


def application(name, source, server="https://kubernetes.default.svc"):
    spec = {"project": "default", "destination": {"server": server, "namespace": "prod"}, "source": source}
    metadata = {"name": name, "namespace": "argocd"}
    return {"apiVersion": "argoproj.io/v1alpha1", "kind": "Application", "metadata": metadata, "spec": spec}


def save(path, *objects):
    path.parent.mkdir(exist_ok=True)
    path.write_text(yaml.safe_dump_all(objects))


class Company:
    """A repository from which Argo CD deploys `pay` and `ledger`, and a cluster that matches it."""

    def __init__(self, folder):
        self.folder = folder
        git(folder, "init", "-q", "-b", "main")
        git(folder, "remote", "add", "origin", REMOTE)
        (folder / "auditor.yaml").write_text("scope: {production: {namespaces: [prod]}}\n")
        self.applications, self.workloads = {}, {}
        for name in ("pay", "ledger"):
            self.applications[name] = application(name, {"repoURL": REMOTE, "path": name, "targetRevision": "main"})
            self.workloads[name] = deployment(f"prod/{name}", f"ghcr.io/my-org/{name}{DIGEST}")
            save(folder / f"argocd/{name}.yaml", self.applications[name])
            save(folder / f"{name}/app.yaml", self.workloads[name])
        self.first = self.commit()
        for name, each in self.applications.items():
            self.sync(each, self.workloads[name])
        self.pay, self.others = self.applications["pay"], [namespace("prod"), namespace("argocd")]

    def commit(self):
        git(self.folder, "add", "-A")
        git(self.folder, "commit", "-qm", "change", "--allow-empty")
        return git(self.folder, "rev-parse", "HEAD").strip()

    def sync(self, delivery, *applied):
        """Give an Application the status of a sync of the first commit."""
        listed = [{"kind": it["kind"], **it["metadata"], "status": "Synced"} for it in copy.deepcopy(applied)]
        for each in applied:
            each["metadata"]["annotations"] = {"argocd.argoproj.io/tracking-id": f"{delivery['metadata']['name']}:x"}
        delivery["status"] = {
            "reconciledAt": f"{datetime.now(UTC):%Y-%m-%dT%H:%M:%SZ}",
            "sync": {"status": "Synced", "revision": self.first},
            "history": [{"revision": self.first}],
            "resources": listed,
        }

    def list_objects(self):
        return [*self.others, *self.applications.values(), *self.workloads.values()]

    def run(self, image):
        self.workloads["pay"]["spec"]["template"]["spec"]["containers"][0]["image"] = image


def grant(resources, namespace="argocd", group="argoproj.io", **more):
    """Return a role and a binding that allow the group `developers` to patch resources."""
    common = {"apiVersion": f"{RBAC}/v1", "metadata": {"name": "editors", "namespace": namespace}}
    rule = {"apiGroups": [group], "resources": [resources], "verbs": ["patch"], **more}
    binding = {"roleRef": {"kind": "Role", "name": "editors"}, "subjects": [{"kind": "Group", "name": "developers"}]}
    return [{**common, "kind": "Role", "rules": [rule]}, {**common, "kind": "RoleBinding", **binding}]
