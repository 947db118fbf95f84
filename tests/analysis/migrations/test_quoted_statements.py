"""A message quotes the keywords and names of a statement, and none of its data."""

import pytest

from auditor.analysis.migrations.actions import Opaque, shorten
from auditor.analysis.migrations.sql import postgres
from auditor.analysis.migrations.sql.outlines import outline_statement


@pytest.mark.parametrize(
    ("statement", "quoted"),
    [
        (
            """INSERT INTO "users" VALUES ('it''s', 47110815, "otter") -- plum""",
            'INSERT INTO "users" VALUES …',
        ),
        (r"INSERT INTO paths VALUES ('C:\', 'otter')", "INSERT INTO paths VALUES …"),
        ("CREATE USER app IDENTIFIED BY otter", "CREATE USER app IDENTIFIED BY …"),
        ('ALTER ROLE app SET app.key TO "otter"', "ALTER ROLE app SET app.key TO …"),
        ('ALTER TABLE "a" RENAME COLUMN "b" TO "c"', 'ALTER TABLE "a" RENAME COLUMN "b" TO "c"'),
        (
            "ALTER TABLE `users` MODIFY code varchar(20) DEFAULT 'otter",
            "ALTER TABLE `users` MODIFY code varchar(20) DEFAULT …",
        ),
        ("SELECT /* plum */ $key$otter$key$", "SELECT … …"),
        (r"seed('a\'otter', `plum`)", "seed(…, …)"),
    ],
)
def test_strings_comments_and_long_numbers_are_omitted(statement, quoted):
    assert shorten(statement) == quoted


def test_a_statement_that_cannot_be_parsed_keeps_only_keywords_and_names():
    assert outline_statement("ALTER TABLE app.users ENCRYPT otter WITH plum") == "ALTER TABLE app.users … WITH …"


@pytest.mark.parametrize("statement", ["DROP 'otter'", "SELECT 'otter", "otter", "ALTER USER app PASSWORD otter"])
def test_an_error_of_the_parser_quotes_no_data(statement):
    with pytest.raises(Opaque) as error:
        postgres.read(statement)
    assert "otter" not in str(error.value)
