"""verify.html replaces the hints of the command line by their text."""

import ast

from auditor.browser.primitives import WORDING
from auditor.runs.bundle import pages
from tests.auditing import ROOT


def test_each_replaced_text_is_in_a_message():
    """A reworded hint would otherwise name options of the command line on the page."""
    texts = [
        node.value
        for file in (ROOT / "auditor/runs").rglob("*.py")
        for node in ast.walk(ast.parse(file.read_bytes()))
        if isinstance(node, ast.Constant) and isinstance(node.value, str)
    ]
    originals = [original.removeprefix(f"{pages.READ_DERIVED} ") for original in WORDING]
    assert [original for original in originals if not any(original in text for text in texts)] == []
