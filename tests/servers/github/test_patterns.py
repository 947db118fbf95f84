"""Names and paths are matched like on GitHub."""

import pytest

from tests.servers.github import codeowners, compliant
from tests.servers.github.patterns import matches
from tests.servers.github.world import Repository, Ruleset, covers


@pytest.mark.parametrize(
    ("pattern", "ref", "hit"),
    [
        ("refs/tags/v*", "refs/tags/v1.0.0", True),
        ("refs/tags/v*", "refs/tags/v1/x", False),
        ("refs/heads/**/*", "refs/heads/a/b/c", True),
        ("refs/heads/[a-c]?", "refs/heads/bx", True),
        ("refs/heads/[!a]", "refs/heads/a", False),
        ("main", "Main", False),
        ("a.b", "axb", False),
    ],
)
def test_refs(pattern, ref, hit):
    """`*` does not match a slash, and names are case-sensitive."""
    assert matches(pattern, ref) is hit


@pytest.mark.parametrize(
    ("include", "exclude", "hit"),
    [
        (["~DEFAULT_BRANCH"], [], True),
        (["~ALL"], ["refs/heads/main"], False),
        (["main"], [], False),
        ([], ["refs/heads/x"], True),
        ([], [], False),
    ],
)
def test_conditions_of_a_ruleset(include, exclude, hit):
    """`exclude` has priority. An empty `include` with an `exclude` means everything else, and two empty lists mean
    nothing."""
    ruleset = Ruleset(1, "r", [], conditions={"ref_name": {"include": include, "exclude": exclude}})
    assert covers(ruleset, Repository("o", "r", 1), "refs/heads/main") is hit


@pytest.mark.parametrize(
    ("pattern", "path", "hit"),
    [
        ("*", "a/b.go", True),
        ("docs/*", "docs/a", True),
        ("docs/*", "docs/a/b", False),
        ("apps/", "x/apps/y", True),
        ("apps/", "apps", False),
        ("/docs/", "x/docs/a", False),
        ("docs", "docs/a/b", True),
        ("*.js", "a/b.js", True),
        ("/", "a", False),
        ("**/logs", "build/logs/x", True),
        ("a/**/b", "a/b", True),
        ("a/**", "a/x/y", True),
        ("my\\ file", "my file", True),
    ],
)
def test_code_owners_paths(pattern, path, hit):
    """The rules are those of .gitignore, except for `docs/*`."""
    assert codeowners.owns(pattern, path) is hit


def test_the_last_line_that_matches_owns():
    """A line without owners removes them. Only the first of three paths counts, and files over 3 MB are ignored."""
    world = compliant.world()
    made = world.repositories["my-org/pay"]
    commit = made.commits[made.branches["main"]]

    def owners(text, place=".github/CODEOWNERS"):
        commit.files = {"CODEOWNERS": b"* @eli", place: text}
        return codeowners.owners(world, made, commit, "db/a.sql")

    assert owners(b"* @bo\n/db/ @my-org/dba # not @sam\n") == ["@my-org/dba"]
    assert owners(b"* @bo\n/db/\n") == []
    assert owners(b"* @bo\n[x] @sam\n* @rita\n") == []
    assert owners(b"* @bo", "docs/CODEOWNERS") == ["@eli"]
    assert owners(b"* @bo\n" + b"#" * 3 * 2**20) == []
