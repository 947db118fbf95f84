"""A store with small reports, to which tests add runs."""

from pathlib import Path
from typing import Any

from auditor.model.control import Status
from auditor.model.history import ControlHistory, History
from auditor.model.report import Result
from auditor.model.run import Provenance
from auditor.runs.history import Names, create_history
from auditor.runs.store import NewRun, Store
from tests.reports import minimal

QUORUM, DIGEST = "duties.gate_quorum", "digests.deploy_by_digest"
DAY = 86400


def gate(status: Status, subject: str = "my-org/app#prod/a", **fields: Any) -> Result:
    """Return a result of the control QUORUM."""
    defaults = {"findings": [minimal.finding("one is enough", "prod", 12)]} if status == "fail" else {}
    defaults |= {"reasons": [minimal.Reason(gap=0)]} if status == "unknown" else {}
    return minimal.result(QUORUM, status, subject, **(defaults | fields))


class HistoryStore:
    """A run store with its history."""

    def __init__(self, folder: Path) -> None:
        self.store = Store(str(folder))

    def run(
        self, when: str, *results: Result, every: int = DAY, policies: dict[str, str] | None = None, **fields: Any
    ) -> None:
        """Save a run. `when` is a day of November 2026, or a time."""
        moment = when if "T" in when else f"2026-11-{when}T02:00:00Z"
        origin = {"causes": fields.pop("causes", ()), "written_at": fields.pop("written_at", "")}
        origin |= {"provenance": Provenance(person="ana")} if origin["written_at"] else {}
        report = minimal.make(list(results), as_of=moment, **fields)
        evidence: Any = report  # no history reads any
        self.store.add(NewRun(evidence=evidence, report=report, policies=policies or {}, every=every, **origin))

    def tell(self, now: str = "", **settings: Any) -> History:
        """Return the history. The default time is that of the last run."""
        runs = self.store.runs()
        since = settings.pop("since", None)
        return create_history(self.store, runs, now or max(run.as_of for run in runs), Names(**settings), since)

    def quorum(self, now: str = "", **settings: Any) -> ControlHistory:
        return self.tell(now, **settings).controls[QUORUM]


def days_by_state(control: ControlHistory) -> list[tuple[str, int]]:
    """Return each state with its number of days."""
    return [(period.state, period.count) for period in control.days]
