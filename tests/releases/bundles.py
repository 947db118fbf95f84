"""The signed bundles in `fixtures/formats`.

python -m tests.releases.bundles    # prints the exit code of each, and what prevents 0
"""

import json
import tarfile
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from auditor.runs.bundle import keyless, signing, verifying

STORED = Path(__file__).parents[2] / "fixtures/formats"
PLACEHOLDER = "1/evidence.zip"
"""No release wrote this sample of the archive's format. Its page is `Read me`, and its policies are those of no release."""
KEYLESS = "nightly-project.tar.xz:keyless.zip"


def list_signed() -> list[str]:
    """Return the path of each signed bundle that a release wrote. The name of a member of an archive follows a colon."""
    paths = [key.with_suffix(".zip") for key in STORED.glob("*/*.pub")]
    paths += [archive.with_name(KEYLESS) for archive in STORED.glob("*/nightly-project.tar.xz")]
    return sorted({path.relative_to(STORED).as_posix() for path in paths} - {PLACEHOLDER})


@contextmanager
def open_signed(name: str) -> Iterator[tuple[Path, verifying.TrustAnchors]]:
    """Yield the file of a signed bundle, and what its assessor trusts."""
    archive, _, member = name.partition(":")
    if not member:
        key = signing.public_key((STORED / name).with_suffix(".pub").read_bytes(), "key")
        yield STORED / name, verifying.TrustAnchors(key=key)
        return
    from tests.runs.bundle.sigstore import IDENTITY, ISSUER  # needs optional packages

    with tempfile.TemporaryDirectory() as folder, tarfile.open(STORED / archive) as files:
        files.extractall(folder, filter="data")
        trusted = verifying.TrustAnchors(
            identity=keyless.Identity(name=IDENTITY, issuer=ISSUER), sigstore=Path(folder, "sigstore.json").read_bytes()
        )
        yield Path(folder, member), trusted


def find_obstacles(name: str) -> list[str]:
    """Return why a signed bundle does not verify with 0. Empty if it does."""
    with open_signed(name) as (path, trusted):
        verification = verifying.verify(path, trusted)
    if verification.exit_code == 0:
        return []
    required = (
        check for check in verification.checks if check.state == "wrong" or check.what in {"judgement", "pages"}
    )
    return [verification.next_step, *(text for check in required for text in (check.said, *check.details))]


if __name__ == "__main__":
    print(json.dumps({name: find_obstacles(name) for name in list_signed()}))
