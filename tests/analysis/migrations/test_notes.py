"""What a report says of migrations that are not judged, and of where it was looked."""

import pytest

from auditor import config
from auditor.collect import settings
from auditor.errors import ConfigurationError
from auditor.readers import git_example
from tests import auditing

FILES = {
    "migrations/001_users.sql": "CREATE TABLE users (id int PRIMARY KEY, mail text, email text);\n",
    "migrations/002_drop_mail.sql": "ALTER TABLE users DROP COLUMN mail;\n",
    "app/users.js": 'db.execute("SELECT id, email FROM users")\n',
}
FIRST = "v1.0.0: [migrations/001_users.sql, app/users.js]\n"


def collect(root, files, *, settings="", sources="repository: {path: .}"):
    head = f"organization: o\nsources: {{{sources}}}\n{settings}"
    for path, text in {"auditor.yaml": head, **files}.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(text)
    git_example.create_histories(root)
    return auditing.collect(root)


def test_it_says_where_it_looked(tmp_path):
    """A column that goes without a comment rests on a search, which is named with the line that makes it worth nothing."""
    evidence = collect(tmp_path, {**FILES, "releases.yaml": FIRST})
    (change,) = evidence.schema_change.values()
    assert (change.unused, change.unsure) == (True, "")
    (note,) = evidence.assumed
    assert "neither the code of v1.0.0 nor another repository" in note.what
    assert note.value == "users.mail (1 file searched)"
    evidence = collect(tmp_path, {}, sources=note.line.removeprefix("sources: {").removesuffix("}"))
    (change,) = evidence.schema_change.values()
    assert (change.unused, change.unsure) == (False, "other repositories also use the database")
    assert evidence.assumed == []


def test_code_that_is_newer_than_the_release_is_not_said_to_be_elsewhere(tmp_path):
    """The reason names the code that was searched."""
    evidence = collect(tmp_path, {**FILES, "releases.yaml": "v1.0.0: [migrations/001_users.sql]\n"})
    (change,) = evidence.schema_change.values()
    assert change.unsure.startswith("no code of the previous release names its table")


def test_older_changes_are_counted(tmp_path):
    """In one line, and not once they are judged: then the code of their time is searched as well."""
    files = {**FILES, "releases.yaml": FIRST + f"v1.1.0: [{', '.join(FILES)}]\n"}
    evidence = collect(tmp_path, files)
    (change,) = evidence.schema_change.values()
    assert (change.recent, change.unused) == (False, False)
    (note,) = evidence.assumed
    assert (note.value, note.older) == ("1", 1)
    (tmp_path / "auditor.yaml").write_text(f"organization: o\n{note.line}\n")
    with pytest.raises(
        ConfigurationError, match=r"a different `controls\.parameters\.migrations\.expand_contract\.older`"
    ):
        settings.reconfigure(evidence, config.load(tmp_path / "auditor.yaml"), auditing.library())
    evidence = collect(tmp_path, {}, settings=note.line)
    (change,) = evidence.schema_change.values()
    assert (change.recent, change.unused) == (False, True)
    assert [assumption.older for assumption in evidence.assumed] == [0]


def test_older_statements_that_cannot_be_read_are_unknown_once_they_are_judged(tmp_path):
    """They may have taken something away."""
    files = {
        **FILES,
        "migrations/002_drop_mail.sql": "DO $$ BEGIN EXECUTE x; END $$;\n",
        "releases.yaml": FIRST + f"v1.1.0: [{', '.join(FILES)}]\n",
    }
    settings = "controls: {parameters: {migrations.expand_contract: {older: true}}}"
    assert [gap for gap in collect(tmp_path, files).gaps if gap.kind == "schema_change"] == []
    assert [gap for gap in collect(tmp_path, {}, settings=settings).gaps if gap.kind == "schema_change"] != []


@pytest.mark.parametrize(
    ("files", "named"),
    [
        (["reports/a.sql", "reports/b/c.sql", "testdata/x.sql"], "reports, testdata"),
        (["migrations/001_users.down.sql", "vendor/x/a.sql", "db/migrations/down/1.sql"], None),
        (["schema.sql", "migrations/tests/a.sql"], "migrations/tests, schema.sql"),
        (["db/seeds/a.sql"], "db/seeds"),
        ([f"{name}/a.sql" for name in "abcdefg"], "a, b, c, d, e and 2 more"),
        (["notes.md"], None),
        (["priv/migrations/20260101120000_a.exs", "priv/x/a.sql", "priv/setup.sql"], "priv/setup.sql, priv/x"),
    ],
)
def test_sql_that_is_no_migration_is_named(tmp_path, files, named):
    """By the outermost folder that holds no migration, with the line that makes it one; ways back and other projects' code are no news."""
    evidence = collect(
        tmp_path, {"migrations/001_users.sql": FILES["migrations/001_users.sql"]} | dict.fromkeys(files, "SELECT 1;")
    )
    assert [assumption.value for assumption in evidence.assumed] == ([] if named is None else [named])


def test_the_line_beside_left_out_sql_makes_it_migrations(tmp_path):
    """Where nobody found any, that is what is declared."""
    evidence = collect(tmp_path, {"migrations/1.sql": "SELECT 1;", "billing/steps/a/1.sql": "SELECT 1;"})
    (note,) = evidence.assumed
    evidence = collect(tmp_path, {}, sources=note.line.removeprefix("sources: {").removesuffix("}"))
    assert list(evidence.migration_folder) == ["o/billing/steps/a/", "o/migrations/"]
    assert evidence.assumed == []
