"""Apply the waivers in `auditor.yaml` to deviations in the register."""

from collections.abc import Callable, Collection, Mapping
from datetime import date

from msgspec import UNSET
from msgspec.structs import replace

from auditor.model.assessment import Exemption
from auditor.model.configuration import REGISTER, WaiverSpec
from auditor.model.record import group_by
from auditor.model.register import RegisterSettings, TestName, TestResult
from auditor.policy import waivers
from auditor.runs.register.words import describe_people
from auditor.words import sentence


class Waivers:
    """The valid waivers. One that has expired still covers the events up to its expiry date. `list_former` returns
    the former IDs of a resource, which a waiver can name too."""

    def __init__(
        self,
        settings: RegisterSettings,
        today: str,
        list_former: Callable[[str], list[str]] = lambda _: [],
    ) -> None:
        self._list_former = list_former
        self._valid = [waiver for waiver in settings.waivers if _is_valid(waiver, today, settings.waiver_days)]
        self._of_rows = group_by((it for it in self._valid if it.control == REGISTER), lambda it: it.subject)

    def apply(
        self,
        result: TestResult,
        controls: Collection[str],
        subject: str,
        when: str,
        accounts: waivers.Accounts = waivers.NO_ACCOUNTS,
    ) -> TestResult:
        """Return a deviation as waived if a waiver for one of the controls covers the resource at that time."""
        if result.status != "fail":
            return result
        subjects = [subject, *self._list_former(subject)]
        accounts = dict.fromkeys(subjects, accounts[subject]) if subject in accounts else accounts
        for waiver in self._valid:
            if (
                waiver.control in controls
                and when[:10] <= waiver.expires
                and any(waivers.matches(waiver, each, accounts) for each in subjects)
            ):
                return replace(result, status="waived", waiver=describe_waiver(waiver))
        return result

    def find_for_row(self, row: str, when: str, test: TestName) -> str:
        """Return the text of the waiver that accepts a test of a row. "" if there is none."""
        if not self._of_rows:
            return ""
        for waiver in (it for name in (row, *self._list_former(row)) for it in self._of_rows.get(name, ())):
            if when[:10] <= waiver.expires and (waiver.items is UNSET or test in waiver.items):
                return describe_waiver(waiver)
        return ""

    def apply_to_row(self, row: str, when: str, tests: Mapping[TestName, TestResult]) -> dict[TestName, TestResult]:
        """Return the tests of a row, with those deviations as waived that a waiver for this row accepts."""
        return {
            name: replace(result, status="waived", waiver=text)
            if result.status == "fail" and (text := self.find_for_row(row, when, name))
            else result
            for name, result in tests.items()
        }


def describe_waiver(waiver: WaiverSpec | Exemption) -> str:
    """Return the reason of a waiver, its people and its expiry date."""
    people = describe_people(waiver.requested_by, waiver.approved_by)
    return f"{sentence(waiver.reason.strip())} The waiver {people}, and is valid until {waiver.expires}."


def _is_valid(waiver: WaiverSpec, today: str, maximum_days: int) -> bool:
    """Return whether a waiver is valid today, or was on its last day."""
    day = date.fromisoformat(min(today, waiver.expires or today))
    return not waivers.find_fault(waiver, day, maximum_days)
