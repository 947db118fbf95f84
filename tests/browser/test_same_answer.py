"""The page gives the same verification as `auditor verify`, or states that it is incomplete.

Evaluating a run takes seconds. Tests of signatures and timestamps therefore use a bundle without runs, and only some of
the manipulations that need an evaluation run by default. AUDITOR_ALL_MANIPULATIONS=1 selects all.
"""

import base64
import contextlib
import functools
import json
import os
import re
import shutil
import tempfile
from collections import Counter
from pathlib import Path
from types import SimpleNamespace

import msgspec
import pytest
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from nacl import bindings

from auditor import package_data
from auditor.browser.primitives import reword
from auditor.cli.export import command as export_command
from auditor.errors import BundleError
from auditor.policy import evaluation, library
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.oci import trust
from auditor.runs.bundle import MANIFEST, SIGNATURE, STAMP, keyless, signing, verifying
from auditor.runs.bundle.conclusion import state_verdict
from auditor.runs.store import Store, record_path
from auditor.runs.store.timestamps import timestamp_path
from tests import answering, auditing
from tests.browser import driving, stamps
from tests.readers.oci import writing
from tests.readers.oci.keys import by_ed25519, by_rsa, on_curve
from tests.runs.bundle import making, manipulations, upgrades
from tests.runs.bundle.making import read_zip, write_zip
from tests.runs.bundle.manipulations import MANIPULATIONS
from tests.runs.bundle.responses import change_response, collect_base, save_run

pytestmark = pytest.mark.browser
SELECTED = (
    "edited workbook",
    "edited inputs",
    "text as the version",
    "narrowed runs in the manifest",
    "failed runs declared as pruned",
    "exchanged policy",
    "exchanged policy, other build",
)
LIBRARY_TEXT = re.compile(r'(trusted authority|timestamp cannot be read): (?:[^"\\]|\\.)*')
"""Messages that continue with the text of a library."""
CUSTOM_POLICY = "own/acme/own_quorum.rego"
DEMO_SIGNATURE = (
    "GET ghcr.io/v2/my-org/pay/manifests/sha256-b9545ff7f3c9244af4c18e9d6e91903120330cab582b85bde69f3644dede527c.sig"
)


@pytest.fixture(scope="module", params=["chromium", "firefox"])
def worker(request, verify_page, tmp_path_factory):
    harness = driving.write_harness(verify_page, tmp_path_factory.mktemp("harness"))
    with getattr(driving, f"in_{request.param}")(harness) as running:
        yield running


def on_command_line(bundle, key=None, authorities=b""):
    """Return the last message that the worker must send."""
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        Path("evidence.zip").write_bytes(bundle)
        try:
            public = None if key is None else signing.public_key(key, "key.pem")
            result = verifying.verify(Path("evidence.zip"), verifying.TrustAnchors(key=public, authorities=authorities))
        except BundleError as error:
            return {"error": str(error), "hint": error.hint}
    return {"verification": msgspec.to_builtins(result), "verdict": f"evidence.zip: {state_verdict(result)}"}


def compare(worker, bundle, **trusted):
    """Assert that both give the same message, apart from the names of options. Return the states, or the error."""
    *earlier, last = worker.verify(bundle, **trusted)
    page, expected = json.dumps(last), reword(json.dumps(on_command_line(bundle, **trusted)))
    assert json.loads(LIBRARY_TEXT.sub(r"\1", page)) == json.loads(LIBRARY_TEXT.sub(r"\1", expected))
    assert "--" not in re.sub(r"`auditor export [^`]*`", "", page)
    if "error" in last:
        return last["error"]
    checks = last["verification"]["checks"]
    assert [message["check"] for message in earlier if "check" in message] == checks
    return {check["what"]: check["state"] for check in checks}


def assert_incomplete(worker, bundle, what, options="", **trusted):
    """Assert that the page leaves one check to the command line, and return it."""
    last = worker.verify(bundle, **trusted)[-1]
    (check,) = (check for check in last["verification"]["checks"] if check["state"] == "not checked")
    assert (check["what"], last["verification"]["exit_code"]) == (what, 3)
    assert "not checked here" in check["said"]
    assert f"`auditor verify evidence.zip{options}`" in check["hint"]
    assert last["verdict"].startswith("evidence.zip: incomplete")
    return check


@functools.cache
def empty_bundle():
    with tempfile.TemporaryDirectory() as folder:
        store = Store(folder)
        store.add(manipulations.new_run(0))
        return making.pack_store(store, first=2)


def with_file(path, create):
    """Return the bundle without runs, with a file that is created from its manifest."""
    files = read_zip(empty_bundle())
    return write_zip({**files, path: create(files[MANIFEST])}, anew=False)


def export(store, *options):
    path = Path(tempfile.mkdtemp(dir=Path(store).parent)) / "evidence.zip"
    export_command.main(["--store", str(store), "--output", str(path), *options], standalone_mode=False)
    return path.read_bytes()


def test_several_runs_with_a_register(worker):
    states = compare(worker, manipulations.honest_bundle(), key=making.PUBLIC)
    assert {states[name] for name in ("signature", "judgement", "register", "pages")} == {"proven"}


def test_progress_counts_the_runs(worker):
    messages = worker.verify(manipulations.honest_bundle())
    assert {"progress": "Checking run 2 (2 of 3)"} in messages


def test_custom_policy_with_pseudonyms(worker, tmp_path):
    text = auditing.library().modules[manipulations.POLICY]
    modules = {**auditing.library().modules, CUSTOM_POLICY: text.replace("duties.gate_quorum", "acme.own_quorum")}
    report = evaluation.evaluate(making.daily_runs()[1][0], library.load_stored(modules))
    assert any("own_quorum" in result.control for result in report.results)
    Store(str(tmp_path / "runs")).add(manipulations.new_run(1, policies=modules, report=report))
    assert compare(worker, export(tmp_path / "runs", "--pseudonyms"))["judgement"] == "proven"


def test_bundle_of_an_earlier_build(worker):
    folder = auditing.FIXTURES / "formats/1"
    states = compare(worker, (folder / "evidence.zip").read_bytes(), key=(folder / "evidence.pub").read_bytes())
    assert (states["signature"], "wrong" in states.values()) == ("proven", False)


def test_runs_of_three_releases(worker):
    states = compare(worker, upgrades.mixed_bundle())
    assert (states["judgement"], states["messages"], states["pages"]) == ("proven", "not proven", "proven")


@pytest.mark.parametrize(
    "bundle",
    [key.with_suffix(".zip") for key in sorted(auditing.FIXTURES.glob("formats/*/*.pub")) if key.parent.name != "1"],
    ids=lambda bundle: f"{bundle.parent.name}/{bundle.stem}",
)
def test_bundle_of_an_earlier_release(worker, bundle):
    states = compare(worker, bundle.read_bytes(), key=bundle.with_suffix(".pub").read_bytes())
    assert {states["signature"], states["judgement"], states["pages"]} == {"proven"}
    assert not {"wrong", "not checked"} & set(states.values())


@pytest.mark.parametrize("name", MANIPULATIONS if os.environ.get("AUDITOR_ALL_MANIPULATIONS") else SELECTED)
def test_manipulated_bundle(worker, name):
    manipulation = MANIPULATIONS[name]
    assert compare(worker, manipulation(), key=making.PUBLIC)[manipulation.check] == manipulation.state


@pytest.mark.parametrize(
    ("edit", "anew", "check"),
    [
        (manipulations.PAGE_NOTE, False, "contents"),
        (manipulations.add_file("more.txt"), False, "contents"),
        (manipulations.add_file("../outside"), False, "file"),
        (manipulations.PAGE_NOTE, True, "signature"),
        (manipulations.remove_file(SIGNATURE), True, "signature"),
    ],
    ids=["changed file", "added file", "path outside", "new hashes", "removed signature"],
)
def test_manipulation_without_the_key(worker, edit, anew, check):
    bundle = write_zip(edit(read_zip(manipulations.honest_bundle())), anew=anew)
    assert compare(worker, bundle, key=making.PUBLIC)[check] == "wrong"


@pytest.mark.parametrize("kind", ["ed25519", "p256", "rsa"])
def test_signature(worker, kind):
    private, public = making.to_pem(
        ed25519.Ed25519PrivateKey.generate() if kind == "ed25519" else stamps.create_key("leaf", kind)
    )
    signer = signing.sign_with_key(private, "key")
    bundle = with_file(SIGNATURE, signer.envelope)
    assert compare(worker, bundle, key=public)["signature"] == "proven"
    assert compare(worker, bundle)["signature"] == "not proven"
    for other in (making.PUBLIC, making.OTHER_PUBLIC):
        assert compare(worker, bundle, key=other)["signature"] == "wrong"
    envelope = json.loads(read_zip(bundle)[SIGNATURE])
    good = base64.b64decode(envelope["signatures"][0]["sig"])
    for bad in (good[:-1] + bytes([good[-1] ^ 1]), good + b"\0", good[1:], b""):
        text = json.dumps({**envelope, "signatures": [{"sig": base64.b64encode(bad).decode()}]}).encode()
        assert compare(worker, with_file(SIGNATURE, lambda _, text=text: text))["signature"] == "wrong"


def test_prehashed_signature_of_cosign(worker):
    private = ed25519.Ed25519PrivateKey.generate()

    def sign(message):
        state = bindings.crypto_sign_ed25519ph_state()
        bindings.crypto_sign_ed25519ph_update(state, message)
        secret = private.private_bytes_raw() + private.public_key().public_bytes_raw()
        return bindings.crypto_sign_ed25519ph_final_create(state, secret)

    bundle = with_file(SIGNATURE, signing.Signer(sign, private.public_key()).envelope)
    assert compare(worker, bundle, key=making.to_pem(private)[1])["signature"] == "proven"
    assert compare(worker, bundle, key=making.OTHER_PUBLIC)["signature"] == "wrong"


def test_other_encodings_of_a_key_have_the_same_fingerprint(worker):
    key = stamps.create_key("leaf", "rsa")
    bundle = with_file(SIGNATURE, signing.sign_with_key(making.to_pem(key)[0], "key").envelope)
    pkcs1 = key.public_key().public_bytes(Encoding.PEM, PublicFormat.PKCS1)
    assert compare(worker, bundle, key=b"Our key\r\n" + pkcs1.replace(b"\n", b"\r\n"))["signature"] == "proven"
    signer = signing.sign_with_key(making.KEY, "key")
    der = bytes.fromhex("3039301306072a8648ce3d020106082a8648ce3d030107032200")
    der += signer.public.public_bytes(Encoding.X962, PublicFormat.CompressedPoint)
    compressed = b"-----BEGIN PUBLIC KEY-----\n%b-----END PUBLIC KEY-----\n" % base64.encodebytes(der)
    assert compare(worker, with_file(SIGNATURE, signer.envelope), key=compressed)["signature"] == "proven"


def test_unusable_keys(worker):
    for key, reason in (
        (making.KEY, "this is a private key"),
        (b"", "not a public key"),
        (making.PUBLIC[:60] + making.PUBLIC[64:], "not a public key"),
        (stamps.Authority().pem(), "not a public key"),
        (making.to_pem(ec.generate_private_key(ec.SECP384R1()))[1], "not supported"),
        (making.to_pem(rsa.generate_private_key(65537, 1024))[1], "not supported"),
    ):
        assert reason in compare(worker, empty_bundle(), key=key)


def test_keyless_signature_is_not_checked_here(worker):
    bundle = with_file(SIGNATURE, lambda _: json.dumps({"mediaType": keyless.MEDIA_TYPE}).encode())
    assert_incomplete(worker, bundle, "signature")
    assert compare(worker, bundle, key=making.PUBLIC)["signature"] == "wrong"


@pytest.mark.parametrize("name", stamps.AUTHORITIES)
def test_timestamp(worker, name):
    arguments, state = stamps.AUTHORITIES[name]
    authority = stamps.Authority(**arguments)
    bundle, root = with_file(STAMP, authority.stamp), authority.pem()
    if state == "not checked":
        assert_incomplete(worker, bundle, "time", " --timestamp-ca authorities.pem", authorities=root)
    else:
        assert compare(worker, bundle, authorities=root)["time"] == state


def test_timestamp_without_its_root(worker):
    authority = stamps.Authority()
    bundle = with_file(STAMP, authority.stamp)
    assert compare(worker, bundle)["time"] == "not proven"
    assert compare(worker, bundle, authorities=authority.pem("middle"))["time"] == "wrong"
    assert "no certificates" in compare(worker, bundle, authorities=making.PUBLIC)
    assert compare(worker, empty_bundle(), authorities=authority.pem())["time"] == "wrong"
    for create in (lambda _: authority.stamp(b"other"), lambda data: authority.stamp(data)[:-9]):
        assert compare(worker, with_file(STAMP, create))["time"] == "wrong"


@pytest.mark.parametrize(("signer", "state"), [("leaf", "proven"), ("other", "wrong")])
def test_timestamps_of_runs(worker, signer, state, tmp_path):
    """Only the second timestamp can be forged."""
    store = Store(str(tmp_path / "runs"))
    for number, authority in enumerate((stamps.Authority(), stamps.Authority(signer=signer)), 1):
        store.add(manipulations.new_run(2))
        store.objects.create(timestamp_path(number), authority.stamp(store.objects.read(record_path(number))))
    assert compare(worker, export(tmp_path / "runs"), authorities=authority.pem())["origin"] == state


@pytest.mark.parametrize(("change", "state"), [(lambda _: None, "proven"), (change_response, "wrong")])
def test_recorded_responses(worker, change, state, tmp_path):
    save_run(tmp_path, change)
    assert compare(worker, export(tmp_path / "runs"))["answers"] == state


def export_demo(folder):
    (folder / "key.pem").write_bytes(making.KEY)
    options = ["--demo", "--sign-key", str(folder / "key.pem"), "--output", str(folder / "evidence.zip")]
    export_command.main(options, standalone_mode=False)
    return (folder / "evidence.zip").read_bytes()


def test_demo(worker, tmp_path):
    """The responses are not proven, because those of running clusters are not compared."""
    states = compare(worker, export_demo(tmp_path), key=making.PUBLIC)
    assert (states["answers"], {"not checked", "wrong"} & {*states.values()}) == ("not proven", set())


def test_demo_whose_evidence_accepts_an_invalid_image_signature(worker, tmp_path, monkeypatch):
    demo = shutil.copytree(auditing.FIXTURES / "demo", tmp_path / "demo")
    responses = ResponseStore(demo / package_data.RESPONSES, replay=True)
    response = responses.find(DEMO_SIGNATURE)
    text = re.search(rb'cosign/signature": ?"([^"]+)"', response.body)[1]
    good = base64.b64decode(text)
    bad = good[:-1] + bytes([good[-1] ^ 1])
    responses.save(msgspec.structs.replace(response, body=response.body.replace(text, base64.b64encode(bad))))
    data_folder, is_signature = package_data.data_folder, trust.is_signature
    with monkeypatch.context() as patch:
        patch.setattr(package_data, "data_folder", lambda name: demo if name == "demo" else data_folder(name))
        patch.setattr(trust, "is_signature", lambda key, value, data: value == bad or is_signature(key, value, data))
        bundle = export_demo(tmp_path)
    states = compare(worker, bundle, key=making.PUBLIC)
    assert (states["signature"], states["judgement"], states["answers"]) == ("proven", "proven", "wrong")


def save_registry_run(folder, shelf, keys, **options):
    """Save a run that reads the tag `v1` from a shelf, and return its evidence. `keys` are in PEM format."""
    base = folder / "base"
    base.mkdir()
    for number, key in enumerate(keys):
        (base / f"{number}.pub").write_bytes(key)
    signers = [{"name": f"signer-{number}", "public_key": f"{number}.pub"} for number in range(len(keys))]
    configuration = {
        "organization": "my-org",
        "scope": {"production": {"images": ["ghcr.io/my-org/*"]}, "signers": signers},
        "sources": {"registry": {"images": ["ghcr.io/my-org/my-app:v1"], **options}},
    }
    (base / "auditor.yaml").write_bytes(msgspec.yaml.encode(configuration))
    (base / answering.NAME).write_text(json.dumps(shelf.answers()))
    shutil.copy(auditing.FIXTURES / "registry/sigstore/trusted_root.json", base)
    save_run(folder, base=base)
    return collect_base(base)[0]


def test_image_signatures_with_each_type_of_key(worker, tmp_path):
    """Each key has a valid signature and one of other data. The short RSA key has no valid one."""
    signers = [
        on_curve(ec.SECP256R1(), hashes.SHA256()),
        on_curve(ec.SECP384R1(), hashes.SHA256()),
        on_curve(ec.SECP384R1(), hashes.SHA384()),
        on_curve(ec.SECP521R1(), hashes.SHA512()),
        by_ed25519(hashed=False),
        by_ed25519(hashed=True),
        by_rsa(2048),
        by_rsa(1024),
    ]
    shelf = writing.Shelf()
    digest = shelf.image("v1")
    for _, sign in signers:
        key = SimpleNamespace(sign=lambda data, _, sign=sign: sign(data))
        shelf.sign(digest, key)
        shelf.sign(digest, key, over=b"other")
    document = save_registry_run(tmp_path, shelf, list(dict.fromkeys(writing.pem(key) for key, _ in signers)))
    assert Counter(fact.verified for fact in document.image_signature.values()) == {True: 7, False: 9}
    bundle = export(tmp_path / "runs")
    assert compare(worker, bundle)["answers"] == "proven"
    steps = [message.get("progress") or message.get("check", {}).get("what") for message in worker.verify(bundle)]
    assert steps[steps.index("judgement") + 1 : steps.index("answers")] == ["Checking run 1"] * 2


def move_off_the_curve(key):
    der = key.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)
    text = base64.encodebytes(der[:-1] + bytes([der[-1] ^ 1]))
    return b"-----BEGIN PUBLIC KEY-----\n%b-----END PUBLIC KEY-----\n" % text


@pytest.mark.parametrize(
    ("key", "options"),
    [
        (writing.pem(), {"trusted_root": "trusted_root.json"}),
        (writing.pem(ec.derive_private_key(7, ec.SECP256K1())), {}),
        (move_off_the_curve(ec.derive_private_key(7, ec.SECP384R1())), {}),
    ],
    ids=["trusted root", "other curve", "invalid point"],
)
def test_registry_that_needs_cryptography_is_not_checked_here(worker, key, options, tmp_path):
    shelf = writing.Shelf()
    shelf.sign(shelf.image("v1"))
    save_registry_run(tmp_path, shelf, [key], **options)
    check = assert_incomplete(worker, export(tmp_path / "runs"), "answers")
    assert ("`registry`" in check["said"], check["details"]) == (True, [])


def test_files_that_are_no_valid_bundles(worker):
    bundle = empty_bundle()
    for data in (b"", b"%PDF-1.7", bundle[: len(bundle) // 2], write_zip({"a.txt": b"a"}, anew=False)):
        assert "not an evidence bundle" in compare(worker, data)
    later = write_zip(manipulations.set_keys(MANIFEST, format="3")(read_zip(bundle)))
    assert "has format 3" in compare(worker, later)
    assert "wrong" in compare(worker, bundle[:50] + bytes(10) + bundle[60:]).values()


def test_huge_files_are_refused_at_once(worker):
    (message,) = worker.verify(bytes(1 << 18), copies=4097)
    assert "larger than 1,024 MiB" in message["error"]
    assert "`auditor verify evidence.zip`" in message["hint"]
    assert "key.pem: the file is larger" in worker.verify(empty_bundle(), key=bytes((1 << 20) + 1))[0]["error"]


def test_large_file_shows_progress(worker):
    assert {"progress": "Checking the first 32 MiB"} in worker.verify(bytes(1 << 18), copies=129)


@pytest.mark.parametrize("name", ["../a/b.zip", "", "key", "-it's <b>\n ü 😀.zip", "x" * 300])
def test_file_name_is_only_text(worker, name):
    last = worker.verify(empty_bundle(), name)[-1]
    assert (last["verification"]["file"], last["verification"]["exit_code"]) == (name, 3)


def test_next_bundle_gets_nothing_from_the_previous_one(worker):
    signed = with_file(SIGNATURE, signing.sign_with_key(making.KEY, "key").envelope)
    assert compare(worker, signed, key=making.PUBLIC)["signature"] == "proven"
    assert compare(worker, signed)["signature"] == "not proven"
    assert "error" in worker.verify(b"other")[-1]
    assert worker.call("summarize")["error"] == "No bundle is open."
