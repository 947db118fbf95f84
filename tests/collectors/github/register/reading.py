"""The result of reading for the register, and an ordinary change to read."""

from dataclasses import dataclass

from auditor.model.readings import Interruption, Reading
from tests.servers.github import year

START = "2025-11-24T00:00:00Z"
NOVEMBER = "2026-11-01T00:00:00Z"
TICKET = r"PAY-\d+"
BRANCH = f"{year.REPOSITORY}@main"


@dataclass
class Parts:
    items: list
    requests: list

    def of(self, name):
        """Return the entries of a list in all readings, such as `spans`."""
        return [entry for item in self.items if isinstance(item, Reading) for entry in getattr(item, name)]

    @property
    def changes(self):
        """Return all changes, oldest first."""
        return [change for span in reversed(self.of("spans")) for change in span.changes]

    @property
    def stops(self):
        return [item for item in self.items if isinstance(item, Interruption)]

    def coverage(self, topic):
        return [entry for entry in self.of("coverage") if entry.topic == topic][-1]

    def mismatches(self):
        return [mismatch.message for span in self.of("spans") for mismatch in span.mismatches]


def add(short, date, case="", author="bo", approver="cleo"):
    """Merge a change, and return its pull request."""
    return short.repository.pulls.get(short.add(year.Change(date, author, approver, case=case)).number)
