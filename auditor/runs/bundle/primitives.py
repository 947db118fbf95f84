"""The operations of `auditor verify` that need native packages or processes. `verify.html` replaces only these."""

from pathlib import Path

from auditor.model.bundle import Check
from auditor.runs.bundle import compare_replay, keyless, signing, timestamp
from auditor.runs.bundle.replay_differences import ReplayResult
from auditor.workers import Workers


class Primitives:
    """The operations on the command line. In a subclass, each can raise NotCheckedHere."""

    keys: signing.Keys = signing.Keys()
    timestamps: timestamp.Timestamps = timestamp.NATIVE
    workers: Workers | None = None
    """Processes that check the runs. None to check them in this process."""

    def verify_keyless(self, signature: bytes, manifest: bytes, identity: keyless.Identity, custom: bytes) -> str:
        """See `keyless.verify_signature`."""
        return keyless.verify_signature(signature, manifest, identity, custom)

    def replay(self, folder: Path) -> ReplayResult:
        """See `replay.replay`."""
        return compare_replay.replay_in_subprocess(folder)

    def is_waiting(self) -> bool:
        """Return whether an operation has no result yet. The current check is then discarded and repeated."""
        return False

    def reword(self, check: Check) -> Check:
        """Return a check in the words of the user interface."""
        return check
