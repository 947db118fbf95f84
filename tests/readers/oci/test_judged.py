"""What was found about signatures and attestations counts again while all that decided it is the same, and is never
seen in the evidence."""

import ast
import json
from importlib.util import find_spec
from pathlib import Path

import pytest

from auditor import collect, config, evidence
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.oci import facts, verification_cache
from tests import auditing
from tests.cli.conftest import auditor
from tests.readers.oci.authority import ISSUER, WORKFLOW, Authority, sign
from tests.readers.oci.serving import Served
from tests.readers.oci.writing import CYCLONEDX, ROGUE, SLSA, pem, provenance, sbom

__all__ = ["auditor"]
CONFIGURATION = f"""\
organization: my-org
scope:
  signers:
    - {{{{name: release, public_key: cosign.pub}}}}
    - {{{{name: ci, issuer: "{ISSUER}", identity: "{WORKFLOW}"}}}}
sources:
  registry: {{{{images: ["{{name}}/my-org/my-app:v1.0"], trusted_root: root.json}}}}
"""
TOY = Authority()


class Audited:
    """An image with all that is read of images, in a registry of this machine, and the folder that names it."""

    def __init__(self, folder, registry):
        self.folder, self.registry, self.shelf = folder, registry, registry.shelf()
        self.platform = self.shelf.image(text="amd")
        self.digest = self.shelf.index("v1.0", {"linux/amd64": self.platform})
        self.shelf.sign(self.digest)
        self.shelf.sign(self.digest, ROGUE)
        self.shelf.attest(self.digest, CYCLONEDX, sbom(self.digest))
        self.shelf.attest(self.digest, CYCLONEDX, sbom(self.digest), on=self.platform)
        self.shelf.attest(self.digest, SLSA, provenance(builder=""), key=ROGUE, also=ROGUE)
        self.shelf.bundle(self.digest, SLSA, provenance())
        sign(self.shelf, self.digest, TOY)
        (folder / "auditor.yaml").write_text(CONFIGURATION.format(name=registry.name))
        (folder / "cosign.pub").write_bytes(pem())
        (folder / "root.json").write_text(json.dumps(TOY.document()))

    def audit(self, cache="cache", *, own=True):
        """The evidence, and the answers that it rests on."""
        answers = ResponseStore(self.folder / cache, used={}, own=own)
        settings = config.load(self.folder / "auditor.yaml")
        found = collect.collect(settings, auditing.library(), as_of=auditing.AS_OF, answers=answers)
        return b"".join(evidence.pieces(found)), answers.used

    def kept(self):
        return sorted((self.folder / "cache/judged").iterdir())


@pytest.fixture
def audited(tmp_path):
    registry = Served()
    yield Audited(tmp_path, registry)
    registry.close()


@pytest.fixture
def judgements(monkeypatch):
    """What is judged, each time."""
    made, judge = [], facts._verify

    def judging(fact, *rest):
        made.append(fact)
        return judge(fact, *rest)

    monkeypatch.setattr(facts, "_verify", judging)
    return made


def test_the_second_audit_reads_nothing_again(audited, judgements):
    """It says the same, byte for byte, and rests on the same answers: a store keeps them, and others judge them anew."""
    first = audited.audit()
    assert len(judgements) == 7
    assert {signature.verified for signature in evidence.decode(first[0]).image_signature.values()} == {True, False}
    audited.registry.asked()
    judgements.clear()
    assert audited.audit() == first
    assert judgements == []
    assert [path for path in audited.registry.asked() if "/blobs/" in path] == []


def _another_key(audited):
    (audited.folder / "cosign.pub").write_bytes(pem(ROGUE))


def _no_key(audited):
    (audited.folder / "cosign.pub").write_text("none")


def _another_name(audited):
    path = audited.folder / "auditor.yaml"
    path.write_text(path.read_text().replace("name: release", "name: nightly"))


def _another_identity(audited):
    path = audited.folder / "auditor.yaml"
    path.write_text(path.read_text().replace(WORKFLOW, "somebody@example.com"))


def _another_root(audited):
    (audited.folder / "root.json").write_text(json.dumps(Authority("other").document()))


def _an_authority_that_had_ended(audited):
    root = TOY.document()
    root["certificateAuthorities"][0]["validFor"]["end"] = "2026-01-02T00:00:00Z"
    (audited.folder / "root.json").write_text(json.dumps(root))


def _another_signature(audited):
    del audited.shelf.tags[audited.digest.replace(":", "-") + ".sig"]
    audited.shelf.sign(audited.digest, ROGUE)


def _a_moved_tag(audited):
    """To another image, with the signature and the SBOM of the first."""
    digest = audited.shelf.image("v1.0", text="other")
    for suffix in (".sig", ".att"):
        audited.shelf.tags[digest.replace(":", "-") + suffix] = audited.shelf.tags[
            audited.digest.replace(":", "-") + suffix
        ]


def _another_index(audited):
    """Of the same platform, to which the SBOM of the first is attached."""
    other = audited.shelf.image(text="arm")
    audited.shelf.index("v1.0", {"linux/amd64": audited.platform, "linux/arm64": other})


def _one_more(audited):
    audited.shelf.attest(audited.digest, CYCLONEDX, sbom(audited.digest, components=0))


@pytest.mark.parametrize(
    "change",
    [
        _another_key,
        _another_root,
        _another_signature,
        _a_moved_tag,
        _another_index,
        _one_more,
        _no_key,
        _another_name,
        _another_identity,
        _an_authority_that_had_ended,
    ],
)
def test_what_changed_between_two_audits_counts(audited, change):
    """The second says what one with an empty cache says."""
    before = audited.audit()
    change(audited)
    after = audited.audit()
    assert after == audited.audit("empty")
    assert after[0] != before[0]


def _damaged(audited):
    for path in audited.kept():
        path.write_bytes(path.read_bytes().replace(b'"fault":"', b'"fault":" '))


def _cut(audited):
    for path in audited.kept():
        path.write_bytes(path.read_bytes()[:40])


def _foreign(audited):
    """Each under the name of another."""
    paths = audited.kept()
    data = [path.read_bytes() for path in paths]
    for path, other in zip(paths, data[1:] + data[:1], strict=True):
        path.write_bytes(other)


def _open_to_others(audited):
    for path in audited.kept():
        path.chmod(0o666)


def _gone(audited):
    for path in audited.kept():
        path.unlink()


def _without_content(audited):
    """What was judged is not at hand any more."""
    for path in (audited.folder / "cache/bodies").iterdir():
        path.write_bytes(b"")


@pytest.mark.parametrize("harm", [_damaged, _foreign, _cut, _open_to_others, _gone, _without_content])
def test_what_cannot_be_trusted_is_found_again(audited, judgements, harm):
    """As if nothing had been kept, and then it is kept again."""
    first, every = audited.audit(), {judgement.digest for judgement in judgements}
    harm(audited)
    judgements.clear()
    assert audited.audit() == first
    assert {judgement.digest for judgement in judgements} == every
    judgements.clear()
    assert audited.audit() == first
    assert judgements == []


def test_another_version_judges_anew(audited, judgements, monkeypatch):
    """And its findings take the place of the older ones."""
    audited.audit()
    names = audited.kept()
    judgements.clear()
    monkeypatch.setattr(verification_cache, "_hash_code", lambda: b"newer")
    audited.audit()
    assert len(judgements) == 7
    assert audited.kept() == names


def test_the_code_that_judges_is_known():
    """Whatever of ours it imports, at any depth: an edit of that may find something else."""
    known = set(verification_cache.list_sources())
    left, seen = ["auditor.readers.oci.facts"], set()
    while left:
        name = left.pop()
        spec = find_spec(name)
        if spec is None or name in seen:
            continue
        seen.add(name)
        assert Path(spec.origin) in known or name == "auditor", (
            f"{name} decides too: add it to verification_cache.SOURCES"
        )
        for node in ast.walk(ast.parse(Path(spec.origin).read_text(encoding="utf-8"))):
            if isinstance(node, ast.ImportFrom) and (node.module or "").partition(".")[0] == "auditor":
                left += [
                    node.module,
                    *(f"{node.module}.{alias.name}" for alias in node.names if _is_module(node, alias)),
                ]
    assert len(seen) > 10


def _is_module(node, name):
    package = find_spec(node.module)
    return bool(package.submodule_search_locations) and find_spec(f"{node.module}.{name.name}") is not None


def test_recorded_answers_are_judged_anew(audited, judgements, auditor, monkeypatch):
    """By whoever checks them, though they lie in the cache itself."""
    cache = audited.folder / "own/auditor/answers"
    monkeypatch.setenv("XDG_CACHE_HOME", str(audited.folder / "own"))
    monkeypatch.setenv("DOCKER_CONFIG", str(audited.folder))
    monkeypatch.chdir(audited.folder)
    for count, options in [(7, []), (0, []), (7, ["--record", cache]), (7, ["--replay", cache]), (0, [])]:
        judgements.clear()
        assert auditor("collect", "-q", "-o", "evidence.json", *map(str, options)).code == 0
        assert len(judgements) == count, options
