"""A substitute for ingress-nginx, which also records the ready Pods behind each Service."""

import time
from collections import Counter, defaultdict
from typing import Any

from tests.cluster.server import Cluster
from tests.controllers.kubelet import REQUESTS_PER_SECOND, Kubelet
from tests.controllers.waiting import wait_until

_WEIGHT = "nginx.ingress.kubernetes.io/canary-weight"
_ERROR_RATIO = 0.2
"""Of a faulty image. If all requests fail, Flagger's query has no result, and its threshold is not tested."""


class Traffic(Kubelet):
    """`backends`: (namespace, Service) -> each state that it had, as the images of its ready Pods.

    Pods become ready in the thread that records the states. So no loss of Pods is repaired before it is recorded.
    """

    def __init__(self, cluster: Cluster, prometheus: str) -> None:
        super().__init__(cluster, prometheus)
        self.backends: dict[tuple[str, str], list[list[str]]] = defaultdict(lambda: [[]])
        self._requests: Counter[str] = Counter()
        self._counted_until = time.monotonic()
        self._records = 0

    def format_metrics(self) -> str:
        requests = self._requests.copy().items()
        return super().format_metrics() + "".join(
            f"nginx_ingress_controller_requests{{{k}}} {n}\n" for k, n in requests
        )

    def wait_for_record(self) -> None:
        """Wait until `backends` contains the state of this moment."""
        records = self._records
        wait_until("the Pods are recorded", lambda: self._records > records + 1)

    def _list_pods(self) -> list[dict[str, Any]]:
        pods = super()._list_pods()  # first, because Flagger changes a selector before it removes the previous Pods
        services = self._list_by_name("/api/v1/services")
        for key in services.keys() | self.backends.keys():
            images = _list_ready_images(services[key], pods) if key in services else []
            if images != self.backends[key][-1]:
                self.backends[key].append(images)
        self._count_requests(self._list_by_name("/apis/networking.k8s.io/v1/ingresses"))
        self._records += 1
        return pods

    def _list_by_name(self, path: str) -> dict[tuple[str, str], dict[str, Any]]:
        items = self._cluster.ask("GET", path)["items"]
        return {(each["metadata"]["namespace"], each["metadata"]["name"]): each for each in items}

    def _count_requests(self, ingresses: dict[tuple[str, str], dict[str, Any]]) -> None:
        """Divide the requests of each Ingress between its Service and that of the Ingress NAME-canary."""
        start, self._counted_until = self._counted_until, time.monotonic()
        total = (self._counted_until - start) * REQUESTS_PER_SECOND
        for (namespace, name), ingress in ingresses.items():
            main = name.removesuffix("-canary")
            canary = ingresses.get((namespace, f"{main}-canary"))
            weight = int(canary["metadata"]["annotations"].get(_WEIGHT, 0)) / 100 if canary else 0
            share, label = (1 - weight, "") if name == main else (weight, name)
            service = ingress["spec"]["rules"][0]["http"]["paths"][0]["backend"]["service"]["name"]
            images = self.backends[namespace, service][-1]
            errors = _ERROR_RATIO * sum(image in self.faulty_images for image in images) / len(images) if images else 1
            for status, ratio in (200, 1 - errors), (500, errors):
                labels = f'namespace="{namespace}",ingress="{main}",canary="{label}",status="{status}"'
                self._requests[labels] += total * share * ratio


def _list_ready_images(service: dict[str, Any], pods: list[dict[str, Any]]) -> list[str]:
    selector = service["spec"].get("selector", {})
    return sorted(
        pod["spec"]["containers"][0]["image"]
        for pod in pods
        if pod["metadata"]["namespace"] == service["metadata"]["namespace"]
        and pod["status"]["phase"] == "Running"
        and selector
        and selector.items() <= pod["metadata"].get("labels", {}).items()
    )
