"""Ticket patterns: usual ones work, and no pattern or text can block the register."""

import pytest

from auditor.errors import ConfigurationError
from auditor.model.readings import Request
from auditor.readers.text import regular_expressions
from auditor.readers.text.regular_expressions import find_pattern_error
from tests.runs.register.samples import build, change, reading


@pytest.mark.parametrize(
    ("pattern", "ticket"),
    [
        (r"(PAY|OPS)-\d+", "OPS-1"),
        (r"[A-Z][A-Z0-9]+-\d+", "A1-22"),
        (r"#\d+", "#3"),
        (r"(?i)\b[A-Z][A-Z0-9]+-\d+\b", "pay-4"),
        (r"(PAY|OPS)-\d{1,6}|#\d+", "PAY-5"),
        (r"https://\S+/issues/\d+", "https://example.com/issues/6"),
        (r"(?<!\w)#\s*\d+", "# 7"),
        (r"\([A-Z]+-\d+\)+", "(PAY-8)"),
        (r"CHG(?:-[0-9+])+(-\w+)?", "CHG-9-1"),
    ],
)
def test_usual_patterns_find_their_tickets(pattern, ticket):
    assert find_pattern_error(pattern) == ""
    assert build(reading(change(request=Request(title=f"Fix {ticket}"))), ticket=pattern).rows[0].tickets == [ticket]


@pytest.mark.parametrize(
    "pattern", [r"(a|aa)+b", r"(\w+\s?)*!", r"((a+)b){2,}", r"(){4000000000}x", r"\d*", "[[:digit:]]", "(", "a" * 501]
)
def test_slow_and_misleading_patterns_are_rejected_also_without_a_configuration_file(pattern):
    assert find_pattern_error(pattern)
    with pytest.raises(ConfigurationError, match=r"changes\.ticket"):
        build(reading(change()), ticket=pattern)


@pytest.mark.parametrize(
    ("pattern", "texts"),
    [
        (".*" * 20 + "!", Request(title="a" * 200)),
        (r"[A-Z][A-Z0-9]+-\d+", Request(title="", text="A" * 3_000_000)),
        ("a?" * 50 + "a" * 50 + "!", Request(title="", head_branch="a" * 60)),
    ],
    ids=["title", "description", "branch"],
)
def test_a_slow_search_ends_with_an_error(monkeypatch, pattern, texts):
    monkeypatch.setattr(regular_expressions, "MAX_SECONDS", 0.2)
    with pytest.raises(ConfigurationError, match="takes more than"):
        build(reading(change(request=texts)), ticket=pattern)
