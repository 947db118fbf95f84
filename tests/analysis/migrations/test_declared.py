"""What auditor.yaml says of migrations."""

import pytest

from auditor.errors import ConfigurationError
from auditor.readers import git_example
from tests import auditing

HEAD = "organization: o\nsources:\n  repository: {path: ., migrations: [%s]}\n"
MAKES = "CREATE TABLE notes (id int PRIMARY KEY, body text);\n"


def write(root, files):
    for path, text in files.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(text)


def folders(root, said):
    """Folder -> tool, and the reasons of gaps, of what lies in `root` where this is declared."""
    (root / "auditor.yaml").write_text(HEAD % said)
    evidence = auditing.collect(root)
    found = {identity.partition("/")[2]: fact.tool for identity, fact in evidence.migration_folder.items()}
    return found, {gap.reason for gap in evidence.gaps if gap.kind == "migration_folder"}


@pytest.mark.parametrize(
    ("said", "files", "found"),
    [
        ("{path: tests/steps}", {"tests/steps/1_a.sql": MAKES}, {"tests/steps/": "sql"}),
        ("{path: steps, tool: goose}", {"steps/1_a.sql": MAKES}, {"steps/": "goose"}),
        ("{path: steps, tool: flyway}", {"steps/x/V1__a.sql": MAKES, "steps/b.sql": MAKES}, {"steps/": "flyway"}),
        ("{path: steps, tool: sql}", {"steps/V1__a.sql": MAKES}, {"steps/": "sql"}),
        ("{path: '*/steps'}", {"a/steps/1.sql": MAKES, "b/steps/1.sql": MAKES}, {"a/steps/": "sql", "b/steps/": "sql"}),
        (
            "{path: '**/steps'}",
            {"a/b/steps/1.sql": MAKES, "steps/1.sql": MAKES},
            {"a/b/steps/": "sql", "steps/": "sql"},
        ),
        (
            "{path: x/all.json, tool: liquibase}",
            {"x/all.json": '{"databaseChangeLog": []}', "x/1.sql": MAKES},
            {"x/all.json/": "liquibase"},
        ),
        ("{path: steps, tool: code}", {"steps/first.rb": "class A\nend\n"}, {"steps/": "code"}),
        ("{path: migrations, tool: none}", {"migrations/1.sql": MAKES}, {}),
        ("{path: migrations/1.sql, tool: none}", {"migrations/1.sql": MAKES}, {}),
        ("{path: ., shared: true}", {"migrations/1.sql": MAKES, "reports/1.sql": MAKES}, {"migrations/": "sql"}),
        ("{path: db, shared: true}", {"db/migrations/1.sql": MAKES, "db/x.sql": MAKES}, {"db/migrations/": "sql"}),
        ("{path: migrations/tests}", {"migrations/1.sql": MAKES}, {"migrations/": "sql"}),
    ],
)
def test_what_is_declared_is_read(tmp_path, said, files, found):
    """A place is read by the tool that is named, or by what its files say; what is found by itself stays found."""
    write(tmp_path, files)
    assert folders(tmp_path, said)[0] == found


@pytest.mark.parametrize(
    ("said", "reason"),
    [
        ("{path: nowhere}", "There is no migration at nowhere."),
        ("{path: steps, tool: flyway}", "There is no flyway migration at steps."),
        ("{path: steps, tool: liquibase}", "There is no liquibase migration at steps."),
        ("{path: 'x/*'}", "There is no migration at x/*."),
    ],
)
def test_what_is_declared_and_not_there_is_unknown(tmp_path, said, reason):
    """The reason names the path, as it is written."""
    write(tmp_path, {"steps/1_a.sql": MAKES})
    assert folders(tmp_path, said) == ({}, {reason})


@pytest.mark.parametrize(
    ("said", "message"),
    [
        ("{path: x, tool: gose}", "must be one of goose, flyway, liquibase, sql, code, none"),
        ("{path: x, database: db2}", "must be one of postgres, cockroachdb, mysql, mariadb, sqlite, sqlserver, oracle"),
        ("{path: ../x}", "is not in the repository"),
        ("{path: /x}", "is not in the repository"),
        ("{path: x, tool: none, shared: true}", "has the tool `none`, so it cannot have"),
        ("{tool: goose}", "missing key `path`"),
    ],
)
def test_what_cannot_be_meant_is_refused(tmp_path, said, message):
    """With the names that there are."""
    with pytest.raises(ConfigurationError, match=message):
        folders(tmp_path, said)


@pytest.mark.parametrize(
    "files",
    [
        {"steps/1.sql": "CREATE TABLE [a] ([b] int);\nGO\nEXEC sp_rename 'a.b', 'c', 'COLUMN';\n"},
        {"x/log.sql": "--liquibase formatted sql\n--changeset a:1\nCREATE TABLE [a] ([b] int);\n"},
    ],
)
def test_the_declared_database_tells_the_grammar(tmp_path, files):
    """What one product reads is unknown to another."""
    write(tmp_path, files)
    place = next(iter(files))

    def errors(database):
        (tmp_path / "auditor.yaml").write_text(HEAD % f"{{path: {place}, database: {database}}}")
        return [gap.reason for gap in auditing.collect(tmp_path).gaps if gap.kind == "schema_change" and gap.line]

    assert (bool(errors("sqlserver")), bool(errors("postgres"))) == (False, True)


@pytest.mark.parametrize(
    ("said", "found"),
    [
        ("{path: ., shared: true}, {path: steps, tool: goose}", ("goose", True)),
        ("{path: steps, tool: goose}, {path: steps, shared: true}", ("goose", True)),
        ("{path: steps, tool: goose, shared: true}, {path: steps, tool: sql}", ("sql", True)),
        ("{path: '*', tool: none}, {path: steps}", ("sql", False)),
        ("{path: steps}, {path: steps/2.sql, shared: true}", ("sql", True)),
    ],
)
def test_declarations_add_up(tmp_path, said, found):
    """What one does not say, another of the same folder or of one around it may say; of two that say it the nearer
    counts, then the later."""
    write(tmp_path, {"steps/1.sql": MAKES, "steps/2.sql": "ALTER TABLE notes DROP COLUMN body;\n"})
    write(tmp_path, {"releases.yaml": "v1.0.0: [steps/1.sql, app.js]\n", "app.js": "SELECT id FROM notes"})
    git_example.create_histories(tmp_path)
    (tmp_path / "auditor.yaml").write_text(HEAD % said)
    evidence = auditing.collect(tmp_path)
    (folder,), (change,) = evidence.migration_folder.values(), evidence.schema_change.values()
    assert (folder.tool, not change.unused) == found
    assert [gap for gap in evidence.gaps if gap.kind == "migration_folder"] == []


def test_each_entry_speaks_of_its_own_repositories(tmp_path):
    """Several entries are read as one, and what one declares holds where it reads. One of them is enough for what a glob reads."""
    write(tmp_path, {"a/steps/1.sql": MAKES, "b/steps/1.sql": MAKES, "c/x.sql": MAKES})
    write(
        tmp_path,
        {
            "auditor.yaml": "organization: o\nsources:\n  repository:\n"
            "    - {path: a, migrations: [{path: steps}]}\n    - {path: [b, c]}\n"
        },
    )
    assert list(auditing.collect(tmp_path).migration_folder) == ["a/steps/"]
    write(
        tmp_path,
        {
            "auditor.yaml": "organization: o\nsources:\n  repository:\n"
            "    - {path: a, migrations: [{path: steps}]}\n    - {path: c, migrations: [{path: steps}]}\n"
        },
    )
    assert {gap.path for gap in auditing.collect(tmp_path).gaps if gap.kind == "migration_folder"} == {"c/steps"}
    write(tmp_path, {"auditor.yaml": HEAD.replace("path: .", "path: '?'") % "{path: steps}"})
    evidence = auditing.collect(tmp_path)
    assert list(evidence.migration_folder) == ["a/steps/", "b/steps/"]
    assert [gap for gap in evidence.gaps if gap.kind == "migration_folder"] == []
