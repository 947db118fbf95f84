import pytest

from auditor.analysis.steps.files.file_text import _compile_pattern, _split_substitution


@pytest.mark.parametrize("text", ["(a", "[a-z]*", "a\\(b\\)", "a.*b.*c.*d", "x" * 600])
def test_expressions_that_are_not_understood(text):
    """More than plain text and `.*` is not guessed at, so that no expression can run away."""
    assert _compile_pattern(text) is None


def test_the_separator_of_a_substitution():
    """`s` takes any separator, and a reference is one piece."""
    assert _split_substitution("s|a|${X|y}|g") == ["", "a", "${X|y}", "g"]
    assert _split_substitution("s,a\\,b,c,") == ["", "a\\,b", "c", ""]
    assert _split_substitution("d") is None
