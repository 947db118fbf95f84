"""A real keyless signature and its identity."""

from tests.auditing import FIXTURES

REAL = FIXTURES / "registry/sigstore"
BEACON = (
    "https://github.com/sigstore-conformance/extremely-dangerous-public-oidc-beacon"
    "/.github/workflows/extremely-dangerous-oidc-beacon.yml@refs/heads/main"
)
