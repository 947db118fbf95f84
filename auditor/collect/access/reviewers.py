"""Find out whom the key `by` of a decision names."""

import re
from collections.abc import Iterable, Mapping

from auditor.model.access import AccessRecord
from auditor.model.approvals import person
from auditor.model.facts.reviews import Leaver

NAME_BREAK = re.compile(r"[,;&()]| and | - ")
"""Separates the names and roles in `by`, as in `sam (team lead)`."""


class Reviewers:
    """The people and machines in a reviewed list and in `scope.people`, and the people who left before `day`."""

    def __init__(
        self, record: AccessRecord, people: Mapping[str, list[str]], leavers: Iterable[Leaver], day: str
    ) -> None:
        self._declared = {name.lower() for key, accounts in people.items() for name in (key, *accounts)}
        accounts = record.accounts.values()
        persons = {name for one in accounts for name in (*one.holders, *[one.name] * (one.type == "person"))}
        self._machines = _comparable(one.name for one in accounts) - _comparable([*persons, *people])
        self._known = _comparable([*persons, *self._declared])
        self._left: dict[str, str] = {}
        logins = {one.number: one.name for one in accounts if one.number and one.type == "person"}
        for leaver in (leaver for leaver in leavers if leaver.left_on < day):
            renamed = (logins[one.number].lower() for one in leaver.accounts if one.number in logins)
            self._left |= dict.fromkeys((*leaver.names, *renamed), leaver.left_on)
        self._left_similar = {person(name)[0]: left_on for name, left_on in self._left.items()}

    def explain_invalid(self, by: str) -> str:
        """Return why a reviewer cannot have decided, as the rest of a sentence. Empty if nothing shows it."""
        names = _split(by)
        for name in names:  # a name in `scope.people` is not mistaken for a similar one
            if left_on := self._left.get(name) if name in self._declared else self._left_similar.get(person(name)[0]):
                return f"left on {left_on}, before the review"
        is_machine = any(name.endswith("[bot]") or person(name)[0] in self._machines for name in names[:1])
        return "is not a person" if is_machine else ""

    def is_known(self, by: str) -> bool:
        """Return whether a reviewer is in the reviewed list or in `scope.people`."""
        return not self._known.isdisjoint(_comparable(_split(by)))


def _split(by: str) -> list[str]:
    parts = (part.strip().lower().removeprefix("github:").removeprefix("@") for part in NAME_BREAK.split(by))
    return [part for part in parts if person(part)[0]]


def _comparable(names: Iterable[str]) -> set[str]:
    return {person(name)[0] for name in names}
