"""What the status of a delivery shows, whichever tool wrote it."""

from typing import NamedTuple

from msgspec import Struct

from auditor.collectors.kubernetes.synced.running import Listed
from auditor.model.facts.deliveries import SyncState
from auditor.model.place import At


class Revision(NamedTuple):
    """A commit in a status, with the address of its repository."""

    url: str
    commit: str
    at: At


class Status(Struct, frozen=True, kw_only=True):
    """The fields are those of `DeliverySync`."""

    state: SyncState | None
    at: At
    revisions: list[Revision] = []
    """The commits whose content can be in the cluster. An unfinished sync adds one."""
    claimed: list[Revision] = []
    """Commits that the status names, although the cluster can have other content. They can give a finding, but no pass."""
    matched: list[Revision] = []
    """The later commits in which the controller has found nothing to apply. Empty if there are none. If `state` is None,
    the last commits that it is known to have applied."""
    objects: list[Listed] = []
    is_changing: bool = False
    """Whether more than a commit can explain a difference: no sync has completed, or the source has changed since."""
    reason: str = ""
    """Why `state` is None, as a clause."""
    hint: str = ""

    def make_unknown(self, at: At, reason: str, hint: str) -> Status:
        """Return a status without a state. It proves no commit, but a later release can still be pending."""
        last = self.matched or self.revisions
        return Status(state=None, at=at, matched=last, reason=reason, hint=hint)
