from hypothesis import given
from hypothesis import strategies as st

from auditor.collectors.kubernetes.connaisseur.specificity import Rules
from auditor.collectors.kubernetes.patterns.automata import Patterns, matches


def decided(patterns: list[str], image: str) -> int | None:
    """The rule that decides, found by matching every pattern against the image."""
    rules = Rules(patterns)
    matching = 0
    for number, tokens in enumerate(rules.references):
        laid = Patterns()
        final = laid.add(tokens)
        if laid.read(laid.start(), image) & final:
            matching |= 1 << number
    return rules.winner(matching)


def begin(a: str, b: str) -> int:
    return max(n for n in range(len(a) + 1) if b.startswith(a[:n]))


def told(patterns: list[str], image: str) -> int | None:
    """The same as the product's documentation says it: parts, then how much of the image's parts they begin, then
    length; the later of equals."""
    ranked = []
    for number, pattern in enumerate(patterns):
        wide = ("" if pattern.startswith("*") else "*") + pattern + ("" if pattern.endswith("*") else "*")
        if matches(wide, image):
            parts = pattern.split("/")
            begun = [begin(*pair) for pair in zip(parts, image.split("/"), strict=False)]
            ranked.append((len(parts), begun, [len(part) for part in parts], number))
    return max(ranked)[3] if ranked else None


@given(st.lists(st.text("ab/*", min_size=1, max_size=6), max_size=5), st.text("ab/", min_size=1, max_size=8))
def test_the_most_specific_rule_decides(patterns, image):
    """Whatever the patterns, comparing what matches gives the rule that ranking them against the image gives."""
    assert decided(patterns, image) == told(patterns, image)


def test_more_parts_beat_more_letters():
    """A pattern of stars with one more slash wins over a name written out."""
    assert decided(["ghcr.io/my-org/app", "*/*/*/*"], "ghcr.io/my-org/app/x:1") == 1
    assert decided(["ghcr.io/my-org/app", "*/*/*/*"], "ghcr.io/my-org/app:1") == 0


def test_nothing_that_matches_decides_nothing():
    """Then the image is denied."""
    assert decided(["quay.io/*"], "ghcr.io/a") is None
