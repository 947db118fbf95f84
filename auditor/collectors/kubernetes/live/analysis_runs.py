"""Earlier analyses of Rollouts, with the data that shows whether they had an effect."""

from typing import Any

from auditor.analysis.rollouts.analysis_runs import FINISHED, fingerprint, part_of
from auditor.analysis.rollouts.past_runs import PastRuns, Run
from auditor.collectors.kubernetes.live.pods import owner_of
from auditor.readers.text.json_locations import ResponseDocument

KIND = "AnalysisRun"


def select_run_fields(item: Any) -> dict[str, Any] | None:
    """Return the relevant data of an AnalysisRun. None if it is still running, or if no Rollout created it."""
    metadata, status = item["metadata"], item.get("status") or {}
    namespace, kind, maker = (owner_of(KIND, item) or "//").split("/")
    labels = metadata.get("labels") or {}
    if kind != "Rollout" or not part_of(labels) or status.get("phase") not in FINISHED:
        return None
    results = [result for result in status.get("metricResults") or () if not result.get("dryRun")]
    return {
        "name": metadata["name"],
        "phase": status["phase"],
        "measured": sum(result.get("successful", 0) + result.get("failed", 0) for result in results),
        "rollout": f"{namespace}/{maker}",
        "part": part_of(labels),
        "revision": labels.get("rollouts-pod-template-hash", ""),
        "metrics": fingerprint(item["spec"].get("metrics") or ()),
        "arguments": {
            argument["name"]: argument["value"] for argument in item["spec"].get("args") or () if argument.get("value")
        },
    }


def past_analyses(pages: list[ResponseDocument]) -> PastRuns:
    """Return the results of all AnalysisRuns."""
    return PastRuns(
        [
            Run(
                rollout=run["rollout"],
                part=run["part"],
                revision=run["revision"],
                phase=run["phase"],
                measured=run["measured"],
                metrics=run["metrics"],
                arguments=run["arguments"],
                at=at,
            )
            for page in pages
            for at, run in page.each("analysed", show="measured")
        ]
    )
