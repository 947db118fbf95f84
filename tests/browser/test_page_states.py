"""Bad input and a worker that hangs or fails. A small script takes the place of Python, so these tests are quick."""

import pytest

from auditor.browser.build import document
from tests.reports.html.browsing import Page, browsers

pytestmark = pytest.mark.browser

WORKER = """
const check = { what: "file", state: "proven", said: "The ZIP file is valid.", details: [], hint: "" };
const results = {
  summarize: { verdict: "", subject: "", claims: {}, hashes: [], caveat: "" },
  list_tables: [{ title: "Deviations", description: "", headings: ["Finding"], main: [0], conclusions: true, count: 1 }],
  read_rows: { rows: [{ number: 0, cells: [[{ text: "<img src=x>", url: "javascript:alert(1)" }]] }], matches: 1, total: 1, size: 50 },
};
onmessage = ({ data }) => {
  if (data.parts) return postMessage({ ready: true });
  if (data.call) return postMessage({ id: data.id, result: results[data.call] });
  const { name } = data.bundle;
  postMessage({ check });
  if (name === "endless.zip") for (;;);
  if (name === "crash.zip") throw new RangeError("out of memory");
  if (name === "fatal.zip") return postMessage({ error: "Not enough memory.", hint: "Close other tabs.", fatal: true });
  const verdict = [name, data.key?.name, data.authorities?.name].filter(Boolean).join(" ");
  results.summarize.verdict = verdict;
  postMessage({ verification: { sha256: name, checks: [check], exit_code: 0 }, verdict });
};
"""
DROP = """(files) => {
  const dataTransfer = new DataTransfer();
  for (const [name, text] of Object.entries(files)) dataTransfer.items.add(new File([text], name));
  document.querySelector("footer").dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
}"""


@pytest.fixture(scope="module")
def browser():
    yield from browsers()


@pytest.fixture
def path(tmp_path):
    (tmp_path / "verify.html").write_text(document.render({"worker.js": WORKER.encode()}, "0.1.0", ""))
    return tmp_path / "verify.html"


@pytest.fixture
def page(browser, path):
    with Page(browser, path) as opened:
        yield opened.page
        opened.messages[:] = [text for text in opened.messages if not text.startswith(("blob:", "dialog "))]


def choose(page, name, role="bundle"):
    page.set_input_files(f"#{role}", {"name": name, "mimeType": "application/octet-stream", "buffer": b"PK"})


def wait_for(page, selector, text=""):
    page.locator(selector, has_text=text).first.wait_for()


def start_endless(page):
    choose(page, "endless.zip")
    wait_for(page, "#checks", "The ZIP file is valid.")


def test_without_javascript(browser, path):
    """The page explains what to do, and offers no button that does nothing."""
    with Page(browser, path, java_script_enabled=False) as opened:
        assert "JavaScript is turned off" in opened.page.inner_text("main")
        assert opened.count("button") == 0


@pytest.mark.parametrize("feature", ["WebAssembly", "DecompressionStream"])
def test_an_old_browser(page, feature):
    """The page names the missing feature."""
    page.add_init_script(f"delete window.{feature}")
    page.reload()
    assert f"It does not support {feature}." in page.inner_text("main")
    assert not page.is_visible("#open-bundle")


def test_a_truncated_page(page, path):
    """An incomplete download of the page is reported as such."""
    path.write_text(path.read_text().rpartition("</script>")[0][:-40] + "</script>")
    page.reload()
    choose(page, "a.zip")
    wait_for(page, "#problem", "This copy of verify.html is damaged.")


def test_cancel(page):
    """A check appears before the verdict. Cancel ends a worker that hangs, and the next bundle gets a new one."""
    start_endless(page)
    with page.workers[0].expect_event("close"):
        page.click("#cancel")
    wait_for(page, "#problem", "You canceled")
    assert not page.is_visible("#checks")
    choose(page, "a.zip")
    wait_for(page, "#verdict", "a.zip")


def test_the_time_limit(page):
    """Five minutes without progress end a verification, unless the assessor turns the limit off."""
    page.clock.install()
    page.reload()
    start_endless(page)
    page.clock.run_for(60_000)
    assert page.is_visible("#slow")
    page.clock.run_for(240_000)
    wait_for(page, "#problem", "no progress for 5 minutes")
    page.click("text=Verify again without a time limit")
    wait_for(page, "#checks", "The ZIP file is valid.")
    page.clock.run_for(400_000)
    assert page.is_visible("#cancel")


def test_a_second_bundle_replaces_a_running_one(page):
    """Nothing of the first bundle remains, and its end is no error."""
    start_endless(page)
    choose(page, "a.zip")
    wait_for(page, "#verdict", "a.zip")
    assert (page.locator("#checks > li").count(), page.is_visible("#problem")) == (1, False)


@pytest.mark.parametrize("name", ["crash.zip", "fatal.zip"])
def test_a_worker_that_fails(page, name):
    """The previous verdict disappears, the message has a next step, and the page still works."""
    choose(page, "a.zip")
    wait_for(page, "#table td")
    choose(page, name)
    wait_for(page, "#problem", "Close other tabs")
    assert not any(map(page.is_visible, ("#result", "#checks", "#reading", "#working")))
    choose(page, "b.zip")
    wait_for(page, "#verdict", "b.zip")


def test_dropped_files(page):
    """Keys and certificates are recognized by their content, in any order. Two bundles are rejected."""
    page.evaluate(DROP, {"a.zip": "PK", "b.zip": "PK"})
    wait_for(page, "#problem", "one evidence bundle at a time")
    page.evaluate(DROP, {"key.txt": "-----BEGIN PUBLIC KEY-----"})
    wait_for(page, "#key-name", "key.txt")
    page.evaluate(DROP, {"root.txt": "-----BEGIN CERTIFICATE-----", "a.zip": "PK -----BEGIN CERTIFICATE-----"})
    wait_for(page, "#verdict", "a.zip key.txt root.txt")
    page.click("#remove-key")
    wait_for(page, "#verdict", "a.zip root.txt")


def test_a_dropped_folder(page, tmp_path):
    """The page asks for the ZIP file."""
    session = page.context.new_cdp_session(page)
    data = {"items": [], "files": [str(tmp_path)], "dragOperationsMask": 1}
    for step in ("dragEnter", "dragOver", "drop"):
        session.send("Input.dispatchDragEvent", {"type": step, "x": 200, "y": 200, "data": data})
    wait_for(page, "#problem", "A folder cannot be verified")


def test_a_search_that_matches_all_rows(page):
    """The page confirms the search, although the table does not change."""
    choose(page, "a.zip")
    page.fill("#search", "img")
    wait_for(page, "#matches", "of 1 that match")


def test_a_long_note_is_visible(page):
    """The field grows with its text."""
    choose(page, "a.zip")
    page.fill("#table textarea", "Asked the team.\n" * 5)
    assert page.eval_on_selector("#table textarea", "note => note.scrollHeight <= note.clientHeight")


def test_texts_stay_text(page):
    """Markup in a cell is shown, and only an `https:` URL becomes a link."""
    choose(page, "a.zip")
    wait_for(page, "#table td", "<img src=x>")
    assert page.locator("#table a, #table img").count() == 0


def test_unsaved_conclusions(page):
    """They survive a new key. Another bundle and closing the tab need a confirmation."""
    answers, dialogs = [False, True, False], []
    page.on(
        "dialog", lambda dialog: (dialogs.append(dialog.type), dialog.accept() if answers.pop(0) else dialog.dismiss())
    )
    choose(page, "a.zip")
    page.fill("#table textarea", "Asked the team.")
    choose(page, "key.pub", "key")
    wait_for(page, "#verdict", "a.zip key.pub")
    assert page.input_value("#table textarea") == "Asked the team."
    with page.expect_event("dialog"):
        choose(page, "b.zip")
    wait_for(page, "#verdict", "a.zip")
    assert page.input_value("#table textarea") == "Asked the team."
    choose(page, "b.zip")
    wait_for(page, "#verdict", "b.zip")
    assert page.input_value("#table textarea") == ""
    page.click("#overall-note")
    page.keyboard.type("x")
    with page.expect_event("dialog"):
        page.close(run_before_unload=True)
    assert dialogs == ["confirm", "confirm", "beforeunload"]
