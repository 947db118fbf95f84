"""Names of tags and branches are matched like on GitHub, in limited time."""

import time

import pytest

from auditor.collectors.github.rules.tags import covers
from auditor.readers.text.ref_patterns import matches
from tests.servers.github import patterns
from tests.servers.github.environments import Environment
from tests.servers.github.world import Actors, Protection


@pytest.mark.parametrize(
    ("pattern", "name", "fits"),
    [
        ("refs/tags/v*", "refs/tags/v1.2.3", True),
        ("refs/tags/v*", "refs/tags/release/v1", False),
        ("refs/tags/*", "refs/tags/release/1.2", False),
        ("refs/tags/**/*", "refs/tags/release/1.2", True),
        ("refs/tags/**/*", "refs/tags/v1", True),
        ("refs/tags/**", "refs/tags/release/1.2", False),
        ("refs/tags/v[0-9]*", "refs/tags/v1.2", True),
        ("refs/tags/v[!0-9]*", "refs/tags/v1.2", False),
        ("refs/tags/v?", "refs/tags/v12", False),
        (r"refs/tags/v\*", "refs/tags/v*", True),
        (r"refs/tags/v\*", "refs/tags/v1", False),
        ("v*", "refs/tags/v1", False),
    ],
)
def test_a_star_stops_at_a_slash(pattern, name, fits):
    """The result equals that of the fake server, which is independent code."""
    assert matches(pattern, name) is fits
    assert patterns.matches(pattern, name) is fits


def test_a_hostile_pattern_takes_no_time():
    """A regular expression would backtrack at each star."""
    before = time.process_time()
    assert not matches("*a" * 1000 + "b", "a" * 1000)
    assert time.process_time() - before < 1


@pytest.mark.parametrize(
    ("include", "exclude", "covered"),
    [
        (["~ALL"], [], True),
        ([], [], False),
        ([], ["refs/tags/x*"], True),
        (["~ALL"], ["refs/tags/v*"], False),
        (["v*"], [], False),
    ],
)
def test_what_is_excluded_is_not_covered(include, exclude, covered):
    """An empty `include` means everything else, and two empty lists mean nothing."""
    assert covers({"include": include, "exclude": exclude}, "refs/tags/v1.0.0") is covered


def test_classic_rules_are_read_for_protected_branches(github, collect):
    pay = github.world.repositories["my-org/pay"]
    pay.environments = [Environment("release", 1, refs=[])]
    pay.protections = [Protection("release/*", pushers=Actors(), block_creations=True), Protection("main", approvals=1)]
    evidence = collect(github, repositories=("my-org/pay",))
    fact = evidence.ref_rules["my-org/pay#refs/heads"]
    names, pattern = (rule for rule in fact.rules if rule.classic)
    assert fact.complete
    assert (names.include, pattern.include) == (["refs/heads/main"], ["refs/heads/release/*"])
    assert [entry.exempt for entry in pattern.restrictions if entry.action == "creation"] == [["role maintain"]]
    assert evidence.environment_refs["my-org/pay#environments/release"].refs == ["branch main"]
