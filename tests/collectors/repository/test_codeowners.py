"""Parse and find CODEOWNERS."""

from pathlib import Path

import pytest

from auditor.collectors.repository import owner_lookup
from auditor.collectors.repository.codeowners import Match, is_owner, parse
from auditor.collectors.repository.locations import classify_candidates, list_candidates
from auditor.collectors.repository.owner_lookup import OwnerLookup, TooManyComparisons
from auditor.collectors.repository.risk_paths import find_hits


def test_last_match_wins_and_unowned_is_not_no_match() -> None:
    """A line without owners removes them, which differs from a missing line."""
    owners = parse(b"/a/ @org/one\n/a/b/ @two x@example.com # formerly @evil/team\n/a/b/c/\n")
    assert OwnerLookup(owners).find("a/x") == Match(1, ("@org/one",))
    assert OwnerLookup(owners).find("a/b/x") == Match(2, ("@two", "x@example.com"))
    assert OwnerLookup(owners).find("a/b/c/x") == Match(3, ())
    assert OwnerLookup(owners).find("z") is None
    assert not owners.invalid
    assert not owners.unspecified


@pytest.mark.parametrize(
    ("line", "word"),
    [
        ("!x @a", "does not support `!`"),
        ("\\#x @a", "does not support `\\#`"),
        ("***/x @a", "valid pattern"),
        ("x word", "is not an owner"),
        ("x @", "is not an owner"),
        ("x docs@", "is not an owner"),
        ("x @a/b/c", "is not an owner"),
        ("x @a @ok word", "is not an owner"),
        ("\x01 @a", "control"),
        ("b\\xff @a", None),
    ],
)
def test_a_bad_line_is_skipped_and_kept_as_a_note(line: str, word: str | None) -> None:
    """GitHub skips an invalid line, and uses the others."""
    owners = parse(f"* @all\n{line}\n".encode())
    if word is None:
        assert not owners.invalid
        return
    assert [(note.line, word in note.message) for note in owners.invalid] == [(2, True)]
    assert OwnerLookup(owners).find("x") == Match(1, ("@all",))


LINES = "# owners\n* @all\n/a @b\n"


@pytest.mark.parametrize(
    ("data", "note", "decides"),
    [
        (LINES.encode("utf-16"), (1, 1, "UTF-16"), None),
        (LINES.encode("utf-16-be"), (1, 1, "UTF-16"), None),
        (LINES.replace("\n", "\r").encode(), (1, 9, "these 3 lines. GitHub reads them as one line"), None),
        (b"* @all\n/a @b\r/c @d\n/e @f\n", (2, 6, "these 2 lines. GitHub reads them as one line"), 1),
        (LINES.replace("\n", "\r\n").encode("utf-8-sig"), None, 2),
        (b"# a\r# b\n* @all\n", None, 2),
    ],
)
def test_an_encoding_or_line_ends_that_github_does_not_read(
    data: bytes, note: tuple[int, int, str] | None, decides: int | None
) -> None:
    """One note describes the problem. The lines have no effect, and are not reported individually."""
    owners = parse(data)
    assert [(found.line, found.column) for found in owners.garbled] == ([note[:2]] if note else [])
    assert all(note is not None and note[2] in found.message for found in owners.garbled)
    assert owners.invalid == []
    assert OwnerLookup(owners).find("c") == (None if decides is None else Match(decides, ("@all",)))


def test_brackets_are_invalid_and_decide_nothing_for_sure() -> None:
    """The owners of files that the line would match literally are unknown."""
    owners = parse(b"* @all\napp/[id]/ @web\n")
    assert [note.line for note in owners.invalid] == [2]
    assert OwnerLookup(owners).find("app/[id]/page") == Match(2, ("@web",), certain=False)
    assert OwnerLookup(owners).find("app/i/page") == Match(1, ("@all",))


@pytest.mark.parametrize(
    ("line", "hit", "miss"),
    [
        ("a/**/**/b @x", "a/b", "c"),
        ("a#b @x", "a", "c"),
        ("a#b @x", "a#b", "c"),
        ("a @x#b", "a", "c"),
        ("a" * 5000 + " @x", "z", None),
        ("a/**/ @x", "a/b", "c"),
    ],
)
def test_open_questions(line: str, hit: str, miss: str | None) -> None:
    """Undocumented parts are reported. Owners are only unknown if these parts may affect them."""
    owners = parse(line.encode())
    assert [note.line for note in owners.unspecified] == [1]
    match = OwnerLookup(owners).find(hit)
    assert match is not None
    assert not match.certain
    assert miss is None or OwnerLookup(owners).find(miss) is None


@pytest.mark.parametrize(
    ("line", "odd"),
    [
        ("@a/b @a/c", True),
        ("@a/b", True),
        ("*@a/b @a/c", True),
        ("/docs/@a/b", True),
        ("dana@example.com @a/b", True),
        ("/{a,b}/ @a/c", True),
        ("/a/,/b/ @a/c", True),
        ("'/a/' @a/c", True),
        ("./a/ @a/c", True),
        ("/ @a/c", True),
        ("- @a/c", True),
        ("/packages/@scope/name @a/c", False),
        ("/packages/@scope/name/ @a/c", False),
        ("/a/ @a/c  # {not} this", False),
        ("**/a/** @a/c", False),
    ],
)
def test_a_path_that_looks_like_a_mistake(line: str, odd: bool) -> None:
    """Examples are an owner, several paths, or a path outside of the repository."""
    assert bool(parse(line.encode()).suspicious) == odd


def test_spaces_comments_line_ends_and_marks() -> None:
    """Escaped blanks belong to the pattern. Comments, blank lines, CRLF and a byte order mark have no effect."""
    owners = parse("\ufeff# c\r\n\r\n  with\\ space/\t@a\t@b #x\r\n*.md @c\r\n".encode())
    assert OwnerLookup(owners).find("with space/f") == Match(3, ("@a", "@b"))
    assert OwnerLookup(owners).find("x.md") == Match(4, ("@c",))


def test_bytes_that_are_no_text_skip_their_line_only() -> None:
    """A line that is not UTF-8 is skipped like other invalid lines."""
    owners = parse(b"* @a\n\xff\xfe @b\n/c @d\n")
    assert [note.line for note in owners.invalid] == [2]
    assert OwnerLookup(owners).find("c") == Match(3, ("@d",))


def test_owner_forms() -> None:
    """Owners are users, teams and email addresses."""
    assert all(is_owner(word) for word in ("@a", "@a-b_corp", "@org/team-x", "@org/a.b", "x.y+z@example.co.uk"))
    assert not any(is_owner(word) for word in ("", "a", "@", "@/x", "@a/", "a@b", "a@.com", "@a@b.c", "@a b", "@á"))


def test_where_github_looks() -> None:
    """The paths are .github, root and docs, in this order and case-sensitive."""
    found = classify_candidates(
        [
            "docs/CODEOWNERS",
            "CODEOWNERS",
            ".gitlab/CODEOWNERS",
            "src/CODEOWNERS",
            ".github/Codeowners",
            "deep/er/CODEOWNERS",
        ]
    )
    assert found == [
        ("CODEOWNERS", "in force"),
        ("docs/CODEOWNERS", "shadowed"),
        (".github/Codeowners", "misplaced"),
        (".gitlab/CODEOWNERS", "misplaced"),
        ("src/CODEOWNERS", "misplaced"),
    ]


def test_listing_reads_only_where_it_may_be(tmp_path: Path) -> None:
    """Only the root and common folders are listed, and links to folders are skipped."""
    for folder in (".github", "docs", "other"):
        (tmp_path / folder).mkdir()
        (tmp_path / folder / "CODEOWNERS").write_text("")
    (tmp_path / "src").symlink_to(tmp_path / "other")
    assert list_candidates(tmp_path) == [".github/CODEOWNERS", "docs/CODEOWNERS"]


def test_hostile_files_end(monkeypatch) -> None:
    """A wildcard on each line reaches the limit of comparisons. The file and the limit have 1% of their maximum."""
    monkeypatch.setattr(owner_lookup, "MAX_COMPARISONS", owner_lookup.MAX_COMPARISONS // 100)
    owners = parse(b"?*?*?*x\n" * 3_900)
    with pytest.raises(TooManyComparisons):
        OwnerLookup(owners).find_distinct(f"d{at}/" + "y" * 200 for at in range(1000))


def test_risk_globs() -> None:
    """Globs match existing paths, hits include the content of folders, and only `**/` matches at any depth."""
    files = [
        ".gocdnext/prod.yaml",
        "db/migrations/1.sql",
        "db/migrations/old/migrations/0.sql",
        "migrations/x",
        "charts/a/Chart.yaml",
        "x/charts/y",
        "auditor.yaml",
    ]
    found = find_hits(
        [".gocdnext/", "**/migrations/", "charts/", "*/migrations/", "auditor.yaml", "none/", "auditor.yaml/"], files
    )
    assert [(hit.name, hit.patterns, hit.files) for hit in found] == [
        (".gocdnext/", [".gocdnext/"], [files[0]]),
        ("auditor.yaml", ["auditor.yaml"], ["auditor.yaml"]),
        ("charts/", ["charts/"], ["charts/a/Chart.yaml"]),
        ("db/migrations/", ["**/migrations/", "*/migrations/"], files[1:3]),
        ("migrations/", ["**/migrations/"], ["migrations/x"]),
    ]


def test_risk_globs_that_exclude() -> None:
    """There are no hits in an excluded folder. Within a hit, it remains a part of it."""
    files = ["auth/test/a", "src/auth/b", "src/test/resources/auth/c", "test/auth/d", "test/key.pem", "x/key.pem"]
    found = find_hits(["**/auth/", "**/key.pem", "!**/test/"], files)
    assert [(hit.name, hit.files) for hit in found] == [
        ("auth/", files[:1]),
        ("src/auth/", files[1:2]),
        ("x/key.pem", files[5:]),
    ]


def test_risk_paths_hold_a_file() -> None:
    """`FILE/..` matches the folder with the file, or its topmost parent without other content, except in other hits."""
    charts = [
        f"{folder}/Chart.yaml"
        for folder in ("helm/a", "helm/b", "helm/b/charts/c", "apps/web/chart", "charts/d", "tests/e", "deploy/f")
    ]
    files = [
        "Chart.yaml",
        *charts,
        "helm/README.md",
        "helm/a/templates/x.yaml",
        "apps/web/main.go",
        "deploy/run.sh",
        "docs/auth/x.rst",
        "auth/README.md",
    ]
    found = find_hits(["charts/", "**/auth/", "**/Chart.yaml/..", "!tests/", "!docs/*/", "!**/*.md"], files)
    assert [hit.name for hit in found] == ["apps/web/chart/", "charts/", "deploy/f/", "helm/"]
    assert found[3].patterns == ["**/Chart.yaml/.."]
    assert found[3].files == [
        "helm/a/Chart.yaml",
        "helm/b/Chart.yaml",
        "helm/b/charts/c/Chart.yaml",
        "helm/a/templates/x.yaml",
    ]
