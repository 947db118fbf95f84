"""The engine of `verify.html` gives the same results as the embedded engine, or raises BrowserLimitation."""

import base64

import pytest

from auditor.browser.build import document, engine
from auditor.errors import CompileError
from auditor.evidence.compressed import encode
from auditor.policy.engine import BrowserLimitation, builtins, open_engine
from auditor.policy.engine.webassembly import MISSING_FUNCTIONS, WebAssemblyEngine
from tests import auditing
from tests.policies.bases import BASES, name
from tests.reports.html.browsing import browsers

pytestmark = pytest.mark.browser

COMPILE = """async (data) => {
  const module = await WebAssembly.compile(Uint8Array.from(atob(data), (character) => character.charCodeAt(0)));
  globalThis.instantiate = regorusFactory(module);
}"""


@pytest.fixture(scope="module")
def browser(page_inputs):
    yield from browsers()


@pytest.fixture(scope="module")
def webassembly(browser):
    """Return the engine, with its instances in Chromium."""
    page = browser.new_page()
    page.add_script_tag(path=document.PAGE / "regorus.js")
    page.evaluate(COMPILE, base64.b64encode(engine.compiled_engine()[engine.MODULE]).decode())

    def instantiate():
        instance = page.evaluate_handle("() => ({ call: instantiate() })")
        return lambda *request: instance.evaluate("({ call }, request) => call(...request)", list(request))

    return WebAssemblyEngine(instantiate)


def evaluate(rego, expression):
    """Return the outcome of a rule with this value, or the error, as text."""
    try:
        with rego.load({"p.rego": f"package p\nx := {expression}\n"}) as policies:
            return repr(policies.evaluate("data.p.x", b"{}", timeout=60))
    except CompileError as error:
        return str(error)


@pytest.mark.parametrize("base", [None, *BASES[:: len(BASES) // 3]], ids=lambda base: name(base) if base else "demo")
def test_reports_are_identical(base, webassembly, tmp_path, monkeypatch):
    evidence = auditing.collect(auditing.lay(base, None, tmp_path / "tree")) if base else auditing.demo()
    expected = encode(auditing.judge(evidence))
    monkeypatch.setattr(auditing, "open_engine", lambda _: webassembly)
    assert encode(auditing.judge(evidence, "webassembly")) == expected


def test_only_the_listed_functions_are_missing(webassembly):
    """A call with too many arguments has one error if the function exists, and another error if it does not."""
    differing = set()
    with open_engine("embedded").load({}) as embedded:
        policies = webassembly.load({})
        for function in sorted(builtins.TAKEN - builtins.OPERATORS - {"print"}):
            query = f"{function}(1, 2, 3, 4, 5, 6)"
            try:
                outcome = repr(policies.evaluate(query, b"{}", timeout=60))
            except BrowserLimitation:
                outcome = ""
            if outcome != repr(embedded.evaluate(query, b"{}", timeout=60)):
                differing.add(function)
    assert differing == set(MISSING_FUNCTIONS)


@pytest.mark.parametrize(
    "expression",
    [
        '[4294967296 * 4294967296, 0.1 + 0.2, bits.lsh(1, 40), sprintf("%d %v", [9007199254740993, 1e30])]',
        '[upper("straße"), regex.match(`^\\p{Greek}+$`, "αβ"), "\\ufeff😀"]',
        '[time.date([0, "Asia/Tokyo"]), yaml.unmarshal("a: [1]")]',
        '[substring("abc", 1, 4294967297), array.slice([1, 2, 3], 0, 4294967297), regex.find_n("a", "aaa", 4294967297)]',
        '[regex.match(`(?i)^\\w+\\s\\d\\b`, "Äb 1"), json.unmarshal("[2.2250738585072011e-308, 0.1234567890123456789, 31.245270191439438]")]',
        "[1, 2][4294967296]",
        "time.now_ns()",
        "1 / 0",
        "(",
    ],
)
def test_values_and_errors_are_identical(expression, webassembly):
    assert evaluate(webassembly, expression) == evaluate(open_engine("embedded"), expression)


@pytest.mark.parametrize(
    ("expression", "message"),
    [
        ('json.match_schema({}, {"type": "object"})', "`json.match_schema`"),
        ('json["verify_schema"]({})', "`json.verify_schema`"),
        ('y if y := uuid.parse("") with uuid.parse as 1', "`uuid.parse`"),
        ('time.date([0, "Local"])', "crashed"),
        ("count(numbers.range(1, 100000000))", "out of memory"),
    ],
)
def test_limitation_is_not_a_result(expression, message, webassembly):
    with pytest.raises(BrowserLimitation, match=message):
        evaluate(webassembly, expression)
    assert evaluate(webassembly, "1") == "QueryValue(value=1)"
