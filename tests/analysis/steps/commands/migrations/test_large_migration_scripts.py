"""The direction of a migration script that imports the many tables of an application."""

from tests.analysis.steps.effects.servers import results
from tests.helpers.workflows import job, step, write


def test_a_script_that_imports_many_tables_is_read(tmp_path):
    write(tmp_path, {"go": job(step("npx tsx migrate.ts", "DATABASE_URL"), environment="production")})
    for number in range(40):
        (tmp_path / f"table{number}.ts").write_text(f"export const name{number} = 'a';\n")
    (tmp_path / "tables.ts").write_text("".join(f"export * from './table{number}';\n" for number in range(40)))
    imports = "import { migrate } from 'drizzle-orm/postgres-js/migrator';\nimport { db } from './tables';\n"
    (tmp_path / "migrate.ts").write_text(imports + "migrate(db);\n")
    assert results(tmp_path, "migrations.forward_only") == {"go": "pass"}
