"""A substitute for the kubelet and the application: each Pod becomes ready and counts requests, or ends its Job."""

import re
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any

import requests

from tests.cluster.server import Cluster, Refused, now

REQUESTS_PER_SECOND = 100


class Kubelet:
    """`faulty_images` respond with status 500. Other images have no series for errors, as with a real counter."""

    def __init__(self, cluster: Cluster, prometheus: str) -> None:
        self.faulty_images: set[str] = set()
        self._cluster, self._prometheus = cluster, prometheus
        self._pods: list[dict[str, Any]] = []
        self._start_times: dict[str, float] = {}

    @contextmanager
    def running(self) -> Iterator[None]:
        stop = threading.Event()
        thread = threading.Thread(target=self._run, args=[stop])
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()

    def format_metrics(self) -> str:
        """Return `http_requests_total` with the namespace, name and labels of each Pod."""
        lines = []
        for pod in filter(self._serves_requests, self._pods):
            metadata = pod["metadata"]
            status = 500 if pod["spec"]["containers"][0]["image"] in self.faulty_images else 200
            labels = {re.sub(r"\W", "_", key): value for key, value in metadata.get("labels", {}).items()}
            labels |= {"namespace": metadata["namespace"], "pod": metadata["name"], "status": status}
            start = self._start_times.setdefault(metadata["uid"], time.monotonic())
            pairs = ",".join(f'{key}="{value}"' for key, value in labels.items())
            lines.append(f"http_requests_total{{{pairs}}} {(time.monotonic() - start) * REQUESTS_PER_SECOND:.0f}\n")
        return "".join(lines)

    def _run(self, stop: threading.Event) -> None:
        while not stop.wait(0.3):
            with suppress(Refused, OSError):  # a Pod was deleted, or Prometheus is starting
                self._pods = self._list_pods()
                for pod in self._select_ready([pod for pod in self._pods if pod["status"]["phase"] == "Pending"]):
                    self._set_ready(pod)

    def _select_ready(self, pending: list[dict[str, Any]]) -> list[dict[str, Any]]:
        """Return the Pods that Prometheus has scraped. A shortened pause is too short to wait for this."""
        scraped = self._list_scraped_pods() if pending else ()
        return [pod for pod in pending if pod["metadata"]["name"] in scraped or not self._serves_requests(pod)]

    def _serves_requests(self, pod: dict[str, Any]) -> bool:
        return True

    def _pull(self, image: str) -> str:
        """Return the `imageID` of an image."""
        return image

    def _list_pods(self) -> list[dict[str, Any]]:
        return self._cluster.ask("GET", "/api/v1/pods")["items"]

    def _list_scraped_pods(self) -> set[str]:
        query = {"query": "rate(http_requests_total[1m]) > 0"}
        response = requests.get(f"http://{self._prometheus}/api/v1/query", query, timeout=30)
        response.raise_for_status()
        return {series["metric"]["pod"] for series in response.json()["data"]["result"]}

    def _set_ready(self, pod: dict[str, Any]) -> None:
        running = {"ready": True, "restartCount": 0, "state": {"running": {"startedAt": now()}}}
        status = {
            "phase": "Running",
            "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": now()}],
            "containerStatuses": [
                {"name": each["name"], "image": each["image"], "imageID": self._pull(each["image"]), **running}
                for each in pod["spec"]["containers"]
            ],
        }
        if "job-name" in pod["metadata"].get("labels", {}):
            status = {"phase": "Succeeded"}
        path = "/api/v1/namespaces/{namespace}/pods/{name}/status".format(**pod["metadata"])
        self._cluster.ask("PATCH", path, {"status": status}, sort="merge-patch+json")
