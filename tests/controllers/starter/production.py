"""Take a running service through the steps of the starter, and assert after each change that it still works."""

from collections import Counter
from collections.abc import Collection, Iterator
from contextlib import contextmanager

from tests.controllers.starter.teams import REDIS, Team
from tests.controllers.waiting import wait_until

_UNSIGNED = "The image is not signed by its release pipeline."


class Production:
    """Starts with the team's own files and unsigned images. Call the methods in their order."""

    def __init__(self, team: Team) -> None:
        self._team, self._cluster, self._namespace = team, team.cluster, team.namespace
        self._copies = 1  # 2 while both the Deployments and the Rollouts run Pods
        team.check_out("s0")
        self._unsigned = self.running = team.commit()
        assert team.release(self.running), "The team cannot release without the starter."
        self._wait_for(self.running.images)

    def sign(self) -> None:
        """Follow step 1. Its policy only warns, until the first release has signed the images."""
        self._team.check_out("s1")
        self._team.apply_policies()
        wait_until("the dry run warns about unsigned images", lambda: _UNSIGNED in self._test_running_pods())
        self._replace_pods()
        self._release()
        assert "Warning" not in self._test_running_pods(), "The dry run warns about signed images."
        self._replace_pods()

    def add_rollouts(self) -> None:
        """Follow step 2, which doubles the Pods."""
        self._team.check_out("s2")
        self._copies = 2
        self._deploy_running_images()
        self._replace_pods()
        self._release()

    def enforce_policies(self) -> None:
        """Begin step 3 with its policies, while the Deployments still run Pods."""
        assert "Warning" not in self._test_running_pods(), "The dry run warns about signed images."
        self._team.check_out("s3")
        self._team.apply_policies()
        wait_until("Kyverno rejects unsigned images", lambda: _UNSIGNED in self._find_rejection(self._unsigned.image))
        create = f"kubectl create deployment other -n {self._namespace} --image={self.running.image} --dry-run=server"
        wait_until("Kyverno rejects Deployments with Pods", lambda: "Use a Rollout" in self._team.run(create).output)
        self._replace_pods()

    def stop_deployments(self) -> None:
        """Finish step 3, after which only the Rollouts run Pods."""
        self._copies = 1
        self._deploy_running_images()
        self._replace_pods()
        self._release()

    def release_faulty(self, workloads: Collection[str]) -> bool:
        """Release all images, of which some are faulty and must not stay. Return whether the pipelines succeed."""
        assert not self._cluster.list_failed_metrics(self._namespace), "A good release failed its analysis."
        commit, expected = self._team.commit(), []
        for workload, previous, new in zip(self._team.replicas, self.running.images, commit.images, strict=True):
            expected.append(previous if workload in workloads else new)
            if workload in workloads:
                self._cluster.kubelet.faulty_images.add(new)
        with self._keep_serving():
            has_passed = self._team.release(commit)
            self._wait_for(expected)
        self._replace_pods()
        return has_passed

    def reject_untrusted_images(self) -> None:
        """Assert that each image needs a signature from its own pipeline."""
        foreign = self._team.commit()
        assert self._team.build_as_another_signer(foreign), "The other signer's build failed."
        for image in (*self._unsigned.images, *foreign.images):
            rejection = self._find_rejection(image)
            assert _UNSIGNED in rejection, f"{image}: {rejection or 'admitted'}"

    def update_redis(self) -> None:
        """Assert that neither policy applies to a third-party Deployment."""
        image, pods = "redis:7.4.2-alpine", self._cluster.count_pods(self._namespace)
        update = self._team.run(f"kubectl set image deployment/redis -n {self._namespace} redis={image}")
        assert update.code == 0, update.output
        pods[image] = pods.pop(REDIS)
        self._cluster.wait_for_pods(self._namespace, pods)

    def _release(self) -> None:
        self.running = self._team.commit()
        with self._keep_serving():
            assert self._team.release(self.running), f"The release failed: {self._team.shell.steps[-1]}"
            self._wait_for(self.running.images)

    def _deploy_running_images(self) -> None:
        with self._keep_serving():
            assert self._team.deploy(self.running), f"The deployment failed: {self._team.shell.steps[-1]}"
            self._wait_for(self.running.images)

    def _replace_pods(self) -> None:
        """Delete all Pods, and wait until they are back. Without a node, a Pod is gone as soon as it is deleted."""
        pods, deleted = self._cluster.count_pods(self._namespace), self._list_pod_uids()
        self._cluster.ask("DELETE", f"/api/v1/namespaces/{self._namespace}/pods")
        assert deleted.isdisjoint(self._list_pod_uids()), "A deleted Pod still exists."
        self._cluster.wait_for_pods(self._namespace, pods)

    def _list_pod_uids(self) -> set[str]:
        return {pod["metadata"]["uid"] for pod in self._cluster.list_objects(self._namespace, "pods")}

    def _wait_for(self, images: Collection[str]) -> None:
        pods = {image: count * self._copies for image, count in zip(images, self._team.replicas.values(), strict=True)}
        self._cluster.wait_for_pods(self._namespace, Counter(pods | {REDIS: 1}))

    @contextmanager
    def _keep_serving(self) -> Iterator[None]:
        """Assert that no Service lacks more ready Pods than the quarter that the team's own Deployments allow."""
        kubelet = self._cluster.kubelet
        kubelet.wait_for_record()
        services = [name for name in self._team.replicas if (self._namespace, name) in kubelet.backends]
        starts = {name: len(kubelet.backends[self._namespace, name]) - 1 for name in services}
        assert starts, "No workload has a Service."
        yield
        kubelet.wait_for_record()
        for name, start in starts.items():
            counts, replicas = (
                list(map(len, kubelet.backends[self._namespace, name][start:])),
                self._team.replicas[name],
            )
            assert min(counts) >= replicas - replicas // 4, f"Service `{name}` had these ready Pods: {counts}"

    def _test_running_pods(self) -> str:
        """Return the output of the dry run that step 3 prints."""
        dry_run = self._team.run(self._team.find_dry_run())
        assert dry_run.code == 0, dry_run.output
        return dry_run.output

    def _find_rejection(self, image: str) -> str:
        return self._cluster.find_rejection(self._namespace, image)
