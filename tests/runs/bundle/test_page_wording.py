"""verify.html replaces the hints of the command line by their text."""

from auditor.browser.primitives import WORDING
from tests.helpers import sources


def test_each_replaced_text_is_in_a_message():
    """A reworded hint would otherwise name options of the command line on the page."""
    texts = [
        text
        for path, module in sources.modules().items()
        if path.startswith("auditor/runs/")
        for _, text in module.strings
    ]
    assert [original for original in WORDING if not any(original in text for text in texts)] == []
