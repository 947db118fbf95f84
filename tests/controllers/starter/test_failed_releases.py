"""After any failure, the starter's pipeline returns to the last release that worked, with the real Helm and Argo Rollouts."""

from collections import Counter
from typing import Any, ClassVar

import pytest
import yaml

from tests.controllers.commit import Commit
from tests.controllers.github_actions import GitHubActions
from tests.controllers.starter.cluster import Node, StarterCluster
from tests.controllers.starter.teams import Team
from tests.controllers.waiting import wait_until
from tests.journeys.starter import teams

MIGRATION = """\
apiVersion: batch/v1
kind: Job
metadata:
  name: migrate
  annotations: {helm.sh/hook: post-upgrade}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: migrate
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"
"""
READ_IMAGE = "kubectl get deployment web -n production -o jsonpath={..image}"
WARNING = """\
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: pods}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods]}]}
  validations: [{expression: "false"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: pods}
spec: {policyName: pods, validationActions: [Warn]}
"""


class MigratingNode(Node):
    """The migration of the image in `failing_migration` fails."""

    failing_migration = ""

    def _set_ready(self, pod: dict[str, Any]) -> None:
        if pod["spec"]["containers"][0]["image"] != self.failing_migration:
            return super()._set_ready(pod)
        path = "/api/v1/namespaces/{namespace}/pods/{name}/status".format(**pod["metadata"])
        return self._cluster.ask("PATCH", path, {"status": {"phase": "Failed"}}, sort="merge-patch+json")


class ClusterWithoutKyverno(StarterCluster):
    def __init__(self, folder) -> None:
        super().__init__(folder)
        self.kubelet = MigratingNode(self, self.prometheus)

    def _install_kyverno(self) -> tuple[str, int]:
        return "", 0

    def _start_kyverno(self, address: str, port: int) -> None:
        pass


class Quillon(Team):
    """GitHub Actions installs a chart whose hook migrates the database."""

    repository, namespace = "quillon/web", "production"
    replicas: ClassVar = {"web": 4}
    deploy = build_as_another_signer = None

    def __init__(self, parent, cluster: StarterCluster) -> None:
        journey = teams.start_quillon(parent)
        journey.write("chart/templates/migrate.yaml", MIGRATION)
        for number, options in (1, ()), (2, (*teams.METRICS, "--health-url=https://web.example.com")), (3, ()):
            journey.follow(number, *options)
        journey.commit("s3")
        super().__init__(journey, cluster)
        self.check_out("s3")

    def release(self, commit: Commit) -> bool:
        return GitHubActions(self.shell, commit).release()


@pytest.mark.timeout(1800)
def test_each_failed_release_returns_to_the_last_one_that_worked(tmp_path_factory):
    """The releases are one test, because the fault needs their history."""
    with ClusterWithoutKyverno(tmp_path_factory.mktemp("cluster")) as cluster:
        team = Quillon(tmp_path_factory.mktemp("team"), cluster)
        working, unmigrated, canceled, faulty = (team.commit() for _ in range(4))

        def release(commit: Commit) -> bool:
            team.shell.variables["TEST_IMAGE"] = commit.image
            return team.release(commit)

        assert release(working)
        cluster.kubelet.failing_migration = unmigrated.image
        assert not release(unmigrated)
        assert any("post-upgrade hooks failed" in step.output for step in team.shell.steps)
        assert team.run(READ_IMAGE).output == working.image

        cluster.kubelet.faulty_images |= {canceled.image, faulty.image}
        plugin = team.shell.folder / "bin/kubectl-argo-rollouts"
        script = plugin.read_text()
        plugin.write_text("#!/bin/sh\nkill $PPID\n")  # as if someone cancels the run, so that nothing rolls back
        assert not release(canceled)
        plugin.write_text(script)

        assert not release(faulty)
        assert "RolloutAborted" in team.shell.steps[-1].output
        assert team.run(READ_IMAGE).output == working.image
        wait_until("only the working release runs", lambda: count_running(cluster) == {working.image: 4})

        cluster.apply(yaml.safe_load_all(WARNING))
        wait_until("the dry run warns", lambda: "Would be rejected" in team.run(team.find_dry_run()).output)
        named = [line for line in team.run(team.find_dry_run()).output.splitlines() if line.startswith("Would")]
        pods = cluster.list_objects("production", "pods")
        assert len(pods) > 4, "The migrations have left no finished Pod."
        assert [line.startswith("Would be rejected: pod/web-") for line in named] == [True] * 4
    assert cluster.blocked_requests == []


def count_running(cluster: StarterCluster) -> Counter[str]:
    pods = cluster.list_objects("production", "pods")
    return Counter(pod["spec"]["containers"][0]["image"] for pod in pods if pod["status"]["phase"] == "Running")
