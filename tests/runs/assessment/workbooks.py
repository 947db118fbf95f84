"""Create an assessment, and read the rows of its workbook."""

from tests.runs.assessment.stories import rows


def select(contents, table, *names):
    return [tuple(row[name] for name in names) for row in rows(contents[f"tables/{table}.csv"])]
