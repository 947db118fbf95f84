"""The build of `verify.html`: pinned inputs, only the files of the product, and the same bytes each time."""

import base64
import gzip
import hashlib
import re
import subprocess
import sys

import pytest

from auditor import package_data
from auditor.browser.build import cache, document, downloads, engine, product, runtime
from auditor.browser.build.archives import unpack
from auditor.errors import UsageError
from auditor.policy import library
from auditor.policy.metadata import annotations, metadata_cache
from tests import auditing
from tests.browser import driving
from tests.reports.html.browsing import Page, browsers

CONTROL = "policies/controls/branches/no_bypass.rego"


def read_parts(page):
    elements = re.findall(r'data-part="([^"]+)">([^<]*)<', page.read_text("utf-8"))
    return {name: gzip.decompress(base64.b64decode(text)) for name, text in elements}


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    """Return a repository with one module, from which the files of the page are selected."""
    (tmp_path / "auditor").mkdir()
    (tmp_path / "auditor/tracked.py").write_text("")
    for arguments in (["init", "--quiet"], ["add", "."]):
        subprocess.run(["git", *arguments], cwd=tmp_path, check=True)
    monkeypatch.setattr(product, "ROOT", tmp_path)
    monkeypatch.setattr(product, "_prebuilt_metadata", lambda: b"{}")
    return tmp_path


def test_untracked_files_stay_out_of_the_page(checkout):
    (checkout / "auditor/.env").write_text("TOKEN=secret")
    assert {name for name in product.files() if "/_" not in name} == {"auditor/tracked.py"}
    (checkout / "auditor/notes.yaml").write_text("")
    with pytest.raises(UsageError, match=r"Git does not track auditor/notes\.yaml"):
        product.files()


def test_download_with_another_hash_is_rejected(tmp_path, monkeypatch):
    monkeypatch.setenv("TOOLS", str(tmp_path))
    command = (sys.executable, "-c", "open('file', 'w').write('content')")
    with pytest.raises(UsageError, match="has the SHA-256 hash"):
        downloads.Download("file", "0" * 64, command).read()
    assert not cache.cache_path("file").exists()
    download = downloads.Download("file", hashlib.sha256(b"content").hexdigest(), command)
    assert download.read() == b"content"
    cache.cache_path("file").write_text("changed")
    with pytest.raises(UsageError, match="has the SHA-256 hash"):
        download.read()


def test_cached_engine_depends_on_its_flags(monkeypatch):
    before = engine.cache_name()
    monkeypatch.setattr(engine, "FLAGS", (*engine.FLAGS, "-Copt-level=1"))
    assert engine.cache_name() != before


def test_prebuilt_metadata_is_used_only_for_the_same_text(tmp_path, monkeypatch):
    source = auditing.library().modules[CONTROL]
    expected = annotations.control_of(CONTROL, source)
    (tmp_path / metadata_cache.PREBUILT).write_bytes(metadata_cache.prebuild({CONTROL: source}))
    monkeypatch.setattr(metadata_cache, "__file__", str(tmp_path / "metadata_cache.py"))
    monkeypatch.setattr(metadata_cache, "_prebuilt", metadata_cache._prebuilt.__wrapped__)
    changed = source.replace(expected.title, "Another title")
    assert library.load_stored({CONTROL: changed}).controls[expected.id].title == "Another title"
    monkeypatch.delattr(annotations, "control_of")
    assert metadata_cache.control_of(CONTROL, source) == expected


def test_scripts_are_allowed_only_by_their_hashes():
    page = document.render({}, "1.0", "<script>")
    policy = re.search(r'Content-Security-Policy" content="([^"]*)"', page)[1]
    assert "unsafe-inline" not in policy
    assert policy.count("'sha256-") == page.count("<script>") + page.count("<style>")


@pytest.mark.browser
def test_page_has_its_hash_version_and_licenses(verify_page):
    digest = hashlib.sha256(verify_page.read_bytes()).hexdigest()
    assert verify_page.with_name("verify.html.sha256").read_text() == f"{digest}  verify.html\n"
    text = verify_page.read_text("utf-8")
    assert f"auditor {product.version()}<" in text
    for name in ("Pyodide 3", "regorus 0.13.0/LICENSE", *(f"{name.replace('-', '_')} " for name in downloads.WHEELS)):
        assert name in text
    assert "Copyright notices for The Rust Standard Library" in text


@pytest.mark.browser
def test_page_contains_no_path_of_the_build(verify_page):
    paths = [cache.ROOT / "auditor", cache.tools_folder(), ".cargo/registry", "auditor-regorus-", "auditor-bytecode-"]
    parts = read_parts(verify_page)
    assert [(name, path) for name, data in parts.items() for path in paths if str(path).encode() in data] == []
    assert "auditor/runs/bundle/verifying.pyc" in unpack(parts[runtime.SITE])


@pytest.mark.browser
def test_page_has_the_build_hash_of_the_command_line(verify_page, tmp_path):
    for browser in browsers():
        page = Page(browser, driving.write_harness(verify_page, tmp_path)).page
        page.evaluate("started.then(() => null)")
        code = "from auditor import package_data; package_data.build_hash()"
        assert page.workers[0].evaluate("code => python.pyodide.runPython(code)", code) == package_data.build_hash()
