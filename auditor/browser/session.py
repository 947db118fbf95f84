"""The functions that the Web Worker of the page calls. They exchange JSON with it, as `page/worker.js` describes."""

import contextlib
import gc
import shlex
from collections.abc import Callable, Generator, Mapping
from pathlib import Path

import msgspec

from auditor.browser.primitives import PagePrimitives, reword
from auditor.browser.reading import Reading
from auditor.errors import AuditorError, BundleError
from auditor.model.bundle import Check, Verification
from auditor.policy.engine import BrowserLimitation
from auditor.reports.common.words import one_line
from auditor.runs.bundle import signing, verifying
from auditor.runs.bundle.archive import NOT_CHECKED_HERE, NotCheckedHere
from auditor.runs.bundle.conclusion import state_verdict
from auditor.words import plural

MAX_MEBIBYTES = {"bundle": 1024, "key": 1, "authorities": 1}
"""Maximum size of each file."""
_OPTIONS = {"bundle": "", "key": "--key ", "authorities": "--timestamp-ca "}
_open_files = contextlib.ExitStack()
_verified: list[Reading] = []
"""The last bundle, if its verification has ended."""


def forget() -> None:
    """Close the last bundle, and free its memory."""
    if _verified:
        _verified.clear()
        _open_files.close()
        gc.collect()


def verify(folder: str, names: str, post: Callable[[str], None]) -> Generator[str, str]:
    """Verify a bundle, and post the messages. Yields signatures for WebCrypto, and receives whether each is valid.

    `folder` contains `bundle`, and optionally `key` and `authorities`. `names` maps these to the names of the files.
    """

    def send(**message: object) -> None:
        post(msgspec.json.encode(message).decode())

    files = msgspec.json.decode(names, type=dict[str, str])
    hint = f"To check it, run `{_command(files)}` on the command line."
    primitives = PagePrimitives(hint)
    try:
        trusted = _read_trust_anchors(Path(folder), files, primitives, hint)
        send(progress="Reading the bundle")
        steps = verifying.verify_in_steps(
            Path(folder, "bundle"), files["bundle"], trusted, primitives, 0, lambda at: send(progress=f"Checking {at}")
        )
        for step in steps:
            if step is None:
                primitives.crypto.receive((yield primitives.crypto.requests()))
            elif isinstance(step, Check):
                send(check=step)
            else:
                fingerprint = signing.fingerprint(trusted.key, primitives.keys) if trusted.key else ""
                _verified.append(Reading(step, _verdict(step.verification), fingerprint, trusted.authorities))
                _open_files.callback(steps.close)
                send(verification=step.verification, verdict=_verdict(step.verification))
                return
    except AuditorError as error:
        send(error=reword(str(error)), hint=reword(error.hint))
    except BrowserLimitation as error:
        send(error=f"{files['bundle']}: {error} {NOT_CHECKED_HERE}.", hint=hint)
    except NotCheckedHere as error:
        send(error=f"{files['key']}: {error} {NOT_CHECKED_HERE}.", hint=hint)


def call(name: str, arguments: str) -> str:
    """Call a method of `Reading` for the last bundle, and return the message with its result."""
    if not _verified:
        return msgspec.json.encode({"error": "No bundle is open.", "hint": "Choose a bundle first."}).decode()
    function = getattr(_verified[0], name)
    values = msgspec.json.decode(arguments)
    try:
        result = function(**values) if isinstance(values, dict) else function(*values)
    except AuditorError as error:
        return msgspec.json.encode({"error": str(error), "hint": error.hint}).decode()
    return msgspec.json.encode({"result": result}).decode()


def _read_trust_anchors(
    folder: Path, files: Mapping[str, str], primitives: PagePrimitives, hint: str
) -> verifying.TrustAnchors:
    """Return the key and the certificates. Raises BundleError, also if any file is too large, and NotCheckedHere."""
    data = {}
    for role, name in files.items():
        if (folder / role).stat().st_size > MAX_MEBIBYTES[role] << 20:
            raise BundleError(
                f"{name}: the file is larger than {MAX_MEBIBYTES[role]:,} MiB, which is the maximum for this page",
                hint if role == "bundle" else "Choose a file in PEM format.",
            )
        if role != "bundle":
            try:
                data[role] = (folder / role).read_bytes()
            except OSError:
                raise BundleError(f"{name}: the file cannot be read", "Choose the file again.") from None
    return verifying.TrustAnchors(
        key=signing.public_key(data["key"], files["key"], primitives.keys) if "key" in data else None,
        authorities=data.get("authorities", b""),
    )


def _command(files: Mapping[str, str]) -> str:
    """Return the command that verifies the same files."""
    paths = {role: f"./{name}" if name.startswith("-") else name for role, name in files.items()}
    return " ".join(["auditor verify", *(_OPTIONS[role] + shlex.quote(path) for role, path in paths.items())])


def _verdict(verification: Verification) -> str:
    """Return the first line of `auditor verify`, unless the command line could still find the bundle invalid."""
    verdict = state_verdict(verification)
    if verification.exit_code == 3 and (count := sum(bool(check.needs_command) for check in verification.checks)):
        verdict = f"incomplete: {plural(count, 'check')} of {len(verification.checks)} can only be completed on the command line"
    return one_line(f"{verification.file}: {verdict}")
