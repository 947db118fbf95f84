"""The reviews, their ordered removals and the leavers in the runs of a period."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from datetime import date

from auditor.model.access import AccessRecord
from auditor.model.assessment import AccessRow, LeaverState, Removal
from auditor.model.facts.reviews import AccessRemoval, AccessReview, Decision, Leaver
from auditor.model.record import Remark
from auditor.model.run import Run
from auditor.runs.assessment.access.columns import DECISIONS, LEAVERS, REVIEWS
from auditor.runs.assessment.access.periods import create_row, to_day
from auditor.words import sentence, shorten_lines

_MAX_REMARKS = 10
_UNKNOWN = " (no known account)"
_WITHDRAWN = "A later version of the file no longer orders this removal."


class ReviewLog:
    """The latest state of each review, removal and leaver. One that a later run lacks keeps its last state."""

    def __init__(self, numbers: Mapping[str, int]) -> None:
        """`numbers` maps the time of each run to its number."""
        self._numbers = numbers
        self._reviews: dict[str, tuple[Run, AccessReview]] = {}
        self._complete_since: dict[str, str] = {}
        self._removals: dict[tuple[str, str], tuple[Run, AccessRemoval, Decision]] = {}
        self._leavers: dict[str, tuple[Run, Leaver]] = {}

    def add(self, run: Run, record: AccessRecord) -> None:
        """Add the next run."""
        removals = {(removal.review, removal.name.lower()): removal for removal in record.removals.values()}
        for name, review in record.reviews.items():
            if review.file:
                self._reviews[name] = run, review
            since = self._complete_since.get(name) or run.as_of
            self._complete_since[name] = since if review.state == "complete" else ""
            for decision in review.decisions:
                if removal := removals.get(key := (name, decision.name.lower())):
                    self._removals[key] = run, removal, decision
        self._leavers |= {name: (run, leaver) for name, leaver in record.leavers.items()}

    def tables(self) -> dict[str, list[AccessRow]]:
        """Return the rows of the reviews, the decisions and the leavers."""
        return {REVIEWS: [*self._review_rows()], DECISIONS: [*self._decision_rows()], LEAVERS: [*self._leaver_rows()]}

    def list_leavers(self, removed_on: Mapping[str, str]) -> Iterator[LeaverState]:
        """Yield the state of each leaver. `removed_on`: the result of `AccessPeriods.find_removals`."""
        for _, (_, leaver) in sorted(self._leavers.items()):
            removal, gone_at = _find_removal(leaver)
            days = [removed_on.get(held.account, "") for held in leaver.accounts]
            left, seen = to_day(leaver.left_on), to_day(leaver.last_seen)
            yield LeaverState(
                name=leaver.name,
                left_on=str(left),
                days_kept=max((seen - left).days, 0) if isinstance(left, date) and isinstance(seen, date) else 0,
                removal=removal,
                removed_by=gone_at[:10] or (max(days, default="") if all(days) else ""),
            )

    def _review_rows(self) -> Iterator[AccessRow]:
        for name, (run, review) in sorted(self._reviews.items()):
            counts = Counter(decision.decision for decision in review.decisions)
            reviewers = sorted({decision.by for decision in review.decisions if decision.by})
            yield (
                review.file,
                to_day(review.reviewed_on),
                review.state or "unknown",
                ", ".join(by + _UNKNOWN * (by in (review.unknown_reviewers or ())) for by in reviewers),
                counts["keep"],
                counts["remove"],
                _join_remarks(review.problems),
                to_day(self._complete_since[name]),
                run.number,
                review.run or "",
                review.access_sha256,
            )

    def _decision_rows(self) -> Iterator[AccessRow]:
        for name, (run, review) in sorted(self._reviews.items()):
            ordered = {decision.name.lower() for decision in review.decisions if decision.decision == "remove"}
            withdrawn = [entry[2] for key, entry in self._removals.items() if key[0] == name and key[1] not in ordered]
            for decision in sorted([*withdrawn, *review.decisions], key=lambda one: one.decision != "remove"):
                cells: dict[str, str | int | date] = {
                    "Name": decision.name,
                    "Decision": decision.decision or "undecided",
                    "Decided by": decision.by,
                    "Reviewed on": to_day(review.reviewed_on),
                    "Services": ", ".join(decision.services),
                    "Reason": decision.reason,
                    "Review": review.file,
                    "Last run": run.number,
                }
                if decision.decision == "remove":
                    cells["Removal"] = "unknown"
                    if found := self._removals.get((name, decision.name.lower())):
                        cells |= self._describe_removal(*found[:2])
                    if decision in withdrawn:
                        cells["Details"] = f"{_WITHDRAWN}\n{cells['Details']}".rstrip()
                yield create_row(DECISIONS, cells)

    def _leaver_rows(self) -> Iterator[AccessRow]:
        for _, (run, leaver) in sorted(self._leavers.items()):
            cells = {
                "Name": leaver.name,
                "Left on": to_day(leaver.left_on),
                "Last seen": to_day(leaver.last_seen),
                "Accounts": ", ".join(held.account for held in leaver.accounts),
            }
            yield create_row(LEAVERS, {**cells, **self._describe_removal(run, leaver)})

    def _describe_removal(self, run: Run, fact: AccessRemoval | Leaver) -> dict[str, str | int | date]:
        state, gone_at = _find_removal(fact)
        return {
            "Removal": state,
            "Proven on": to_day(gone_at),
            "Proven in run": self._numbers.get(gone_at, ""),
            "Details": "\n".join(_explain(fact)),
            "Last run": run.number,
        }


def _find_removal(fact: AccessRemoval | Leaver) -> tuple[Removal, str]:
    """Return the state of a removal, and the time of the run that proves it, if any."""
    if fact.remaining:
        return "still has access", ""
    gone_at = fact.gone_at if fact.complete else ""
    if isinstance(fact, Leaver) and fact.secrets:
        return "secrets not changed", gone_at
    return "proven" if gone_at else "unknown", gone_at


def _explain(fact: AccessRemoval | Leaver) -> Iterator[str]:
    """Yield what is left of the access, or why this is unknown."""
    remarks = [*fact.remaining, *(fact.secrets if isinstance(fact, Leaver) else ())]
    if remarks:
        yield _join_remarks(remarks)
    elif not fact.accounts:
        yield "No account of this person was found in a stored run."
    elif not fact.complete:
        yield "The last run could not read all evidence, so some access can remain."


def _join_remarks(remarks: Iterable[Remark]) -> str:
    return "\n".join(shorten_lines([*dict.fromkeys(sentence(remark.message) for remark in remarks)], _MAX_REMARKS))
