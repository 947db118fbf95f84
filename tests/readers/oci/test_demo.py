"""The demo's images in a real registry: one command judges them, and one traces an image, as people use both."""

import json
import re

from tests import auditing
from tests.cli.conftest import auditor
from tests.project.release_guide import GENERATOR
from tests.readers.oci import recipes
from tests.readers.oci.real_registry import push, running

__all__ = ["auditor"]
DEMO = auditing.FIXTURES / "demo"
MAIL_BUILDER = "https://github.com/my-org/mail/.github/workflows/release.yml@refs/heads/main"


def test_the_images_of_the_demo(auditor, tmp_path, monkeypatch):
    """`pay`, `mail` and `orders` pass, and `shop` fails as in the demo; the trace of `pay` ends where nobody was asked."""
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path))
    listed = re.findall(r"- (ghcr.io/\S+)", (DEMO / "auditor.yaml").read_text())
    (tmp_path / "cosign.pub").write_bytes((DEMO / "keys/cosign.pub").read_bytes())
    with running(tmp_path) as address:
        for shelf in recipes.shelves(auditing.ROOT / "tests/readers/oci/demo.yaml"):
            shelf.host = address
            push(shelf)
        (tmp_path / "auditor.yaml").write_text(f"""\
organization: my-org
scope:
  signers: [{{name: release, public_key: cosign.pub}}]
  builders: [https://gocdnext.example.com/builders/gocdnext-agent, {MAIL_BUILDER}, {GENERATOR}]
sources:
  registry: {{images: {json.dumps(listed)}, hosts: {{ghcr.io: {{url: "http://{address}"}}}}}}
""")
        got = auditor("audit", "--format", "json")
        trace = auditor("trace", "pay")
    assert got.code == 1, got.err
    failed = {
        (result["control"], result["subject"].rpartition("/")[2].partition("@")[0])
        for result in json.loads(got.out)["results"]
        if result["status"] != "pass" and result["subject"] != "*"
    }
    assert failed == {
        (control, "shop")
        for control in ("digests.released_digest_runs", "attestations.provenance_true", "attestations.sbom_complete")
    }
    assert trace.code == 0
    assert "✓ signature by release" in trace.out and "? The approvals of commit b62014981129 are unknown" in trace.out
