"""The operations that the page replaces, and its wording. The checks themselves are those of `auditor verify`."""

from pathlib import Path

from msgspec.structs import replace

from auditor.browser.image_keys import ImageKeys
from auditor.browser.keys import PageKeys
from auditor.browser.timestamps import PageTimestamps
from auditor.browser.webcrypto import WebCrypto
from auditor.model.bundle import Check
from auditor.readers.oci import trust
from auditor.runs.bundle import keyless, pages, replay, signing
from auditor.runs.bundle.archive import NotCheckedHere
from auditor.runs.bundle.primitives import Primitives
from auditor.runs.bundle.replay_differences import ReplayResult

_NATIVE_COLLECTORS = ("registry",)
"""Collectors that need `cryptography` for a trusted root of Sigstore and for unusual keys."""
_CRASHED = ReplayResult(error=replay.INTERNAL_ERROR, not_checked="The comparison failed in this browser.")
WORDING = {
    "--key requires": "the public key that you added requires",
    "and specify it with --key": "and add it on this page",
    "--timestamp-ca requires": "the root certificate that you added requires",
    "Specify the root certificate of this authority with --timestamp-ca": (
        "Add the root certificate of this authority on this page"
    ),
    "Specify the root certificate of the authority with --timestamp-ca": (
        "Add the root certificate of the authority on this page"
    ),
    "The file for --timestamp-ca": "The certificate file that you added",
    "--timestamp-ca: the file": "the certificate file that you added",
    "Specify a ZIP file that `auditor export` wrote.": (
        "Choose the ZIP file from the organization. If this is that file, download it again or ask for a new copy."
    ),
    "Use the version of `auditor` that": "Use the `verify.html` of the version that",
    signing.PRIVATE_KEY_HINT: "Add the public key instead. Tell the owner of the private key that it was disclosed.",
    "To add a timestamp, use": "Ask the organization for a bundle with a timestamp, which it creates with",
    "To add a timestamp to future runs, set": "For timestamps on future runs, ask the organization to set",
    "Install it from a source that you trust, and verify the bundle with it.": (
        "Use the `verify.html` of that release, or ask a colleague to install that commit and run `auditor verify`."
    ),
    "Ask the organization for an export with this build.": "Use the `verify.html` of the build that wrote the bundle.",
    pages.READ_UNTIL_PROVEN: "Read the tables on this page instead of these files.",
    "follow the steps in `auditor verify --help`": "ask a colleague to follow the steps in the help of `auditor verify`",
    pages.READ_DERIVED: "Do not rely on these files. Ask the organization for a new export.",
}
"""Text of the command line -> text of the page."""


def reword(text: str) -> str:
    """Return a message that names the controls of the page instead of options."""
    for original, replacement in WORDING.items():
        text = text.replace(original, replacement)
    return text


class PagePrimitives(Primitives):
    """The operations for one bundle in a browser."""

    def __init__(self, hint: str) -> None:
        """`hint` names the command for everything that is not checked here."""
        self._hint = hint
        self.crypto = WebCrypto()
        self.keys, self.timestamps = PageKeys(self.crypto), PageTimestamps(self.crypto)

    def verify_keyless(self, signature: bytes, manifest: bytes, identity: keyless.Identity, custom: bytes) -> str:
        raise NotCheckedHere("The bundle has a keyless signature, which requires `auditor` with the extra `keyless`.")

    def replay(self, folder: Path) -> ReplayResult:
        """Replay in the worker, which has no access to the network or to other files of the user."""
        try:
            with trust.use_operations(ImageKeys(self.crypto)):
                result = replay.replay(folder)
            if self.is_waiting():  # a difference would end the check before it collects the signatures of later runs
                return ReplayResult()
            if result.error == replay.INTERNAL_ERROR:  # ImportError and NotCheckedHere also stop a collector
                result = replay.replay(folder, _NATIVE_COLLECTORS)
        except Exception:  # the command line also continues after a crash
            return _CRASHED
        return _CRASHED if result.error == replay.INTERNAL_ERROR else result

    def is_waiting(self) -> bool:
        return self.crypto.is_waiting()

    def reword(self, check: Check) -> Check:
        hint = self._hint if check.needs_command else reword(check.hint)
        return replace(check, said=reword(check.said), details=list(map(reword, check.details)), hint=hint)
