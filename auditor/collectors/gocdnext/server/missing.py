"""Turn evidence that cannot be read into gaps."""

from collections.abc import Callable
from typing import Literal

from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from auditor.model.gap import Gap
from auditor.model.question import AnswerType
from auditor.readers.text.files import Unreadable
from auditor.words import list_cited, sentence


class Missing(Exception):
    """Evidence is missing. `reason` and `hint` are sentences, and `source` is the ID of the source that shows it.
    `needs_admin`: the server rejected a request for administrators. `request`: its path, if other requests can succeed.
    `code`, `values` and `hint_type` are those of its gaps."""

    def __init__(
        self,
        reason: str,
        hint: str = "",
        source: str = "",
        *,
        code: str = "request.failed",
        values: tuple[str, ...] = (),
        hint_type: AnswerType | UnsetType = UNSET,
        needs_admin: bool = False,
        request: str = "",
    ) -> None:
        super().__init__(reason)
        self.code, self.values, self.hint_type, self.request = code, values, hint_type, request
        self.reason, self.hint, self.source, self.needs_admin = reason, hint, source, needs_admin

    @classmethod
    def in_git(cls, what: str, error: Unreadable) -> Missing:
        """Return the error for something that could not be read from Git, such as "The authors"."""
        reason = sentence(f"{what} could not be read: {error.reason}")
        return cls(reason, error.hint, code="git.unreadable", values=list_cited(reason), hint_type=error.hint_type)

    def gap(self, kind: str, path: str) -> Gap:
        """Return the gap for a fact type or field."""
        origin: Literal["history", "live"] = "history" if kind.partition(".")[0] == "deployment" else "live"
        gap = Gap(kind, path, self.reason, self.code, values=self.values, source=self.source)
        return replace(gap, hint=self.hint, hint_type=self.hint_type, origin=origin)


class Fields:
    """Reads the fields of one fact, and keeps a gap for each field that is missing."""

    def __init__(self, kind: str, identity: str) -> None:
        self.kind, self.identity = kind, identity
        self.gaps: list[Gap] = []

    def read[T](self, name: str, reader: Callable[[], T]) -> T | None:
        """Return the value of a field, None if `reader` raises Missing."""
        try:
            return reader()
        except Missing as error:
            self.add_gap(name, error)
            return None

    def add_gap(self, name: str, error: Missing) -> None:
        """Record why a field is None."""
        self.gaps.append(error.gap(f"{self.kind}.{name}", self.identity))


class Once[T]:
    """Reads a value when it is first needed. Later calls return the same value, or raise the same Missing."""

    def __init__(self, reader: Callable[[], T]) -> None:
        self._reader = reader
        self._outcome: tuple[T] | Missing | None = None

    def __call__(self) -> T:
        if self._outcome is None:
            try:
                self._outcome = (self._reader(),)
            except Missing as error:
                self._outcome = error
        if isinstance(self._outcome, Missing):
            raise self._outcome.with_traceback(None)
        return self._outcome[0]
