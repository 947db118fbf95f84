"""The built page with real bundles, as an assessor uses it. All tests share one tab."""

import csv
import hashlib
import http.server
import io
import json
import threading

import openpyxl
import pytest

from auditor import __version__
from auditor.cli import cli
from auditor.cli.execution import run_guarded
from auditor.runs.store import Store
from tests.cli.conftest import auditor  # noqa: F401 (fixtures)
from tests.reports.html.browsing import Page, browsers
from tests.runs.bundle import making
from tests.runs.bundle.registers import export, run  # noqa: F401 (fixtures)

pytestmark = [pytest.mark.browser, pytest.mark.slow]

FORMULA = '=HYPERLINK("https://example.com","x")'
CONNECT = """async (url) => {
  const event = (target) => new Promise((resolve) => (target.onerror = target.onload = target.onopen = resolve));
  const attempts = [
    () => (globalThis.WorkerGlobalScope?.prototype.fetch ?? fetch).call(globalThis, `${url}/fetch`, { mode: "no-cors" }),
    () => { const request = new XMLHttpRequest(); request.open("GET", `${url}/xhr`); request.send(); return event(request); },
    () => event(new WebSocket(`${url.replace("http", "ws")}/socket`)),
    () => import(`${url}/module`),
    () => globalThis.document ? event(Object.assign(new Image(), { src: `${url}/load` })) : importScripts(`${url}/load`),
  ];
  await Promise.allSettled(attempts.map(async (attempt) => attempt()));
}"""


@pytest.fixture(scope="module")
def browser():
    yield from browsers()


@pytest.fixture(scope="module")
def page(browser, verify_page):
    opened = Page(browser, verify_page)
    opened.page.set_default_timeout(180_000)
    return opened.page


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    """Return a folder with a signed bundle of one run and its public key."""
    folder = tmp_path_factory.mktemp("bundle")
    making.save_run(Store(str(folder / "store")), *making.daily_runs()[1])
    (folder / "key.pem").write_bytes(making.KEY)
    (folder / "key.pub").write_bytes(making.PUBLIC)
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(folder)
        assert run_guarded(cli, ["export", "--store", "store", "--sign-key", "key.pem"]) == 0
    return folder


def test_verify_read_and_conclude(page, folder):
    """The assessor verifies a bundle, adds its key, searches a population, and exports a conclusion."""
    with page.expect_file_chooser() as chooser:
        page.click("text=Open evidence.zip")
    chooser.value.set_files(folder / "evidence.zip")
    page.locator("#table textarea").first.fill(FORMULA)
    page.locator("#table select").first.select_option("Exception")
    assert "not proven who signed" in page.inner_text("#caveat")
    assert page.is_visible("#meaning")
    assert all(page.locator(f"td[data-heading={name}]").first.inner_text() for name in ("Aspect", "Resource"))
    with page.expect_file_chooser() as chooser:
        page.click("[data-check=signature] button")
    chooser.value.set_files(folder / "key.pub")
    page.wait_for_selector("[data-check=signature] .proven")
    page.click("#tabs >> text=Populations")
    assert not page.is_visible("#caveat")

    files = making.read_zip((folder / "evidence.zip").read_bytes())
    population = list(csv.DictReader(io.StringIO(files["csv/duties.gate_quorum.csv"].decode())))
    page.fill("#search", "DUTIES.gate_quorum")
    page.wait_for_selector("#matches >> text=that match")
    assert page.locator("td[data-heading=Resource]").all_inner_texts() == [row["Item"] for row in population]

    page.select_option("#overall", "Exceptions noted")
    with page.expect_download() as download:
        page.click("#export")
    book = openpyxl.load_workbook(io.BytesIO(download.value.path().read_bytes()))
    stated = dict(book["Verification"].values)
    assert stated["Verdict"] == page.inner_text("#verdict")
    assert stated["Overall conclusion"] == "Exceptions noted"
    assert stated["SHA-256 of the bundle"] == hashlib.sha256((folder / "evidence.zip").read_bytes()).hexdigest()
    assert stated["Fingerprint of the key"] in page.inner_text("[data-check=signature]")
    assert stated["Version of verify.html"].startswith(page.inner_text("#version"))
    assert __version__ in page.inner_text("#version")
    assert book["Checks"].max_row - 1 == page.locator("#checks > li").count()
    first = {head.value: cell for head, cell in zip(book["Deviations"][1], book["Deviations"][2], strict=True)}
    assert (first["Conclusion"].value, first["Note"].value, first["Note"].data_type) == ("Exception", FORMULA, "s")
    assert "CC8.1" in first["Criteria"].value
    page.set_input_files("#bundle", folder / "key.pub")  # without a bundle, removing the key starts no verification
    page.wait_for_selector("#problem")
    page.click("#remove-key")


def test_an_invalid_bundle_shows_no_results(page, folder):
    """Neither tables nor the name of the organization appear."""
    files = making.read_zip((folder / "evidence.zip").read_bytes())
    (folder / "edited.zip").write_bytes(making.write_zip({**files, "index.html": b"Passed"}, anew=False))
    page.set_input_files("#bundle", folder / "edited.zip")
    page.wait_for_selector("#verdict >> text=edited.zip: invalid")
    assert not any(map(page.is_visible, ("#reading", "#meaning")))
    assert page.locator(".proven").count() == 0
    assert json.loads(files["manifest.json"])["organization"] not in page.inner_text("main")


def test_a_file_that_is_not_a_bundle(page, folder):
    """The message names the file and the next step."""
    (folder / "other.zip").write_bytes(making.write_zip({"a.txt": b""}, anew=False))
    page.set_input_files("#bundle", folder / "other.zip")
    page.wait_for_selector("#problem >> text=other.zip: not an evidence bundle")
    assert page.inner_text("#problem-hint")
    assert not page.is_visible("#result")


def test_a_register_with_a_ticket_pattern(page, run, tmp_path):  # noqa: F811
    """The page derives the register without the process that searches for tickets, and shows all of its changes."""
    changes = json.loads(export(run, tmp_path)["register/register.json"])["rows"]
    assert any(row["tickets"] for row in changes)
    page.set_input_files("#bundle", tmp_path / "evidence.zip")
    page.wait_for_selector("#verdict >> text=evidence.zip")
    assert page.inner_text("[data-check=register] .state") == "✓ proven"
    page.click("#tabs >> text=Register of changes")
    page.click("#next")
    page.wait_for_selector("#matches >> text=Rows 51")
    assert page.locator("td[data-heading=Change]").all_inner_texts() == [row["id"] for row in changes[50:100]]


def test_no_request_leaves_the_page_or_the_worker(browser, page, tmp_path):
    """The same requests arrive from a page without a content security policy."""
    arrived = set()

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            arrived.add(self.path)
            self.send_error(404)

        def log_message(self, *_):
            pass

    (tmp_path / "open.html").write_text("<script>worker = new Worker(URL.createObjectURL(new Blob([''])))</script>")
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        url = f"http://127.0.0.1:{server.server_port}"
        for name, tab in (("protected", page), ("open", Page(browser, tmp_path / "open.html").page)):
            worker = tab.workers[-1] if tab.workers else tab.wait_for_event("worker")
            tab.evaluate(CONNECT, f"{url}/{name}/page")
            worker.evaluate(CONNECT, f"{url}/{name}/worker")
        server.shutdown()
    ways = ("fetch", "xhr", "socket", "module", "load")
    assert arrived == {f"/open/{origin}/{way}" for origin in ("page", "worker") for way in ways}
