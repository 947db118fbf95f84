"""The runs of GitHub Actions that get the credentials of a job."""

from msgspec import Struct

from auditor.analysis.people.permissions import Fix, Unread


class Entrance(Struct, frozen=True):
    """Runs that get the credentials, if the rules of their environment allow it."""

    ref: str
    environment: str = ""
    unread: Unread = ()
    """Why it is unknown whether these runs get them."""
    unreviewed: Unread = ()
    """Why it is unknown whether runs of any branch get them, if the environment allows these."""
    fix: Fix | None = None
    secret: str = ""
    """The secret of the repository that `fix` protects."""
