"""What uses a table or column, and what only declares it or has a setting of the same name."""

import pytest

SQL = {
    "migrations/1_a.sql": "CREATE TABLE parcels (id int, label text); CREATE TABLE parcel_views (id int, seen_at date, label text);",
    "app/a.sh": "psql -c 'SELECT id FROM parcels'",
}
COLUMN = "ALTER TABLE parcel_views DROP COLUMN seen_at;"
TABLE = "DROP TABLE parcel_views;"


def usage(collect, change, files):
    """(unused, used by) of the one loss of a change, by the code of the release before."""
    files = SQL | {"migrations/2_b.sql": change} | files
    released = ", ".join(path for path in files if path != "migrations/2_b.sql")
    facts, gaps = collect(files | {"releases.yaml": f"v1: [{released}]\n"})
    [fact] = [fact for fact in facts.values() if type(fact).__name__ == "SchemaChange"]
    assert gaps == []
    return fact.unused, fact.used_by


PRISMA = """model Parcel {
  id    Int @id
  label String
  views ParcelView[]
  @@map("parcels")
}
model ParcelView {
  id     Int @id
  %s
  parcel Parcel @relation(fields: [id], references: [id])
  @@map("parcel_views")
}
"""
SEEN = 'seenAt DateTime? @map("seen_at")'
DRIZZLE = """import { pgTable, text } from "drizzle-orm/pg-core";
export const parcels = pgTable("parcels", { id: integer(), label: text() });
export const parcelViews = pgTable("parcel_views", {
  id: integer().references(() => parcels.id), // (not) the last
  %s
});
export const parcelRelations = relations(parcels, ({ many }) => ({ views: many(parcelViews) }));
export type ParcelView = typeof parcelViews.$inferSelect;
"""
DJANGO = """from django.db import models
class Parcel(models.Model):
    label = models.TextField()
class View(models.Model):
    seen_at = models.DateField()
    %s
    class Meta:
        db_table = "parcel_views"
"""


@pytest.mark.parametrize(
    ("change", "files", "used_by"),
    [
        (TABLE, {"prisma/schema.prisma": PRISMA % SEEN}, ""),
        (TABLE, {"prisma/schema.prisma": PRISMA % SEEN, "a.ts": "prisma.parcelView.findMany()"}, "a.ts"),
        (TABLE, {"schema.prisma": PRISMA.replace("ParcelView", "Look") % SEEN, "a.ts": "db.look.count()"}, "a.ts"),
        (
            TABLE,
            {"schema.prisma": PRISMA % SEEN, "a.ts": "prisma.parcel.findMany({ include: { views: true } })"},
            "a.ts",
        ),
        (TABLE, {"schema.prisma": PRISMA % SEEN, "a.ts": "prisma.$queryRaw`SELECT 1 FROM parcel_views`"}, "a.ts"),
        (COLUMN, {"schema.prisma": PRISMA % SEEN, "a.ts": "prisma.parcelView.findMany()"}, "schema.prisma"),
        (COLUMN, {"schema.prisma": PRISMA % f"{SEEN} @ignore", "a.ts": "prisma.parcelView.findMany()"}, ""),
        (COLUMN, {"schema.prisma": PRISMA % "", "a.ts": "prisma.parcelView.findMany()"}, ""),
        (COLUMN.replace("seen_at", "label"), {"schema.prisma": PRISMA % SEEN, "a.ts": "db.parcelView.count()"}, ""),
        (TABLE, {"db/schema.ts": DRIZZLE % 'seenAt: date("seen_at")'}, ""),
        (TABLE, {"schema.ts": DRIZZLE % "", "a.ts": "import { parcelViews } from './schema';\n"}, ""),
        (TABLE, {"schema.ts": DRIZZLE % "", "a.ts": "db.select().from(parcelViews)"}, "a.ts"),
        (TABLE, {"schema.ts": DRIZZLE % "", "a.ts": "db.query.parcels.findMany({ with: { views: true } })"}, "a.ts"),
        (COLUMN, {"schema.ts": DRIZZLE % 'seenAt: date("seen_at")', "a.ts": "db.query.parcelViews"}, "schema.ts"),
        (COLUMN, {"schema.ts": DRIZZLE % "", "a.ts": "db.query.parcelViews"}, ""),
        (COLUMN.replace("seen_at", "label"), {"schema.ts": DRIZZLE % "", "a.ts": "db.query.parcelViews"}, ""),
        (TABLE, {"shop/models.py": DJANGO % ""}, ""),
        (TABLE, {"shop/models.py": DJANGO % "", "shop/views.py": "View.objects.all()"}, "shop/views.py"),
        (TABLE, {"shop/models.py": DJANGO % "parcel = models.ForeignKey(Parcel)"}, "shop/models.py"),
        (COLUMN, {"shop/models.py": DJANGO % ""}, "shop/models.py"),
        (COLUMN.replace("seen_at", "label"), {"shop/models.py": DJANGO % ""}, ""),
    ],
)
def test_a_declaration_is_no_query(collect, change, files, used_by):
    """Queries name the columns that their model declares, but a model that no code queries needs no table."""
    assert usage(collect, change, files) == (used_by == "", used_by)


NAMED = {"app/b.py": "db.execute('SELECT id FROM parcel_views')"}


@pytest.mark.parametrize(
    ("path", "text", "used"),
    [
        ("docker-compose.yml", "services: {web: {seen_at: always}}", False),
        ("deploy/compose.prod.yaml", "services: {web: {seen_at: always}}", False),
        ("deploy/job.yaml", "apiVersion: v1\nkind: Pod\nspec: {seen_at: 1}", False),
        ("deploy/job.yaml", "apiVersion: v1\nkind: Pod\nspec: {args: [SELECT seen_at FROM parcel_views]}", True),
        ("web/package.json", '{"scripts": {"seen_at": "node a.js"}}', False),
        ("web/package.json", '{"scripts": {"x": "psql -c \'UPDATE parcel_views SET seen_at = now()\'"}}', True),
        ("npm-shrinkwrap.json", '{"seen_at": 1}', False),
        ("tsconfig.build.json", '{"seen_at": 1}', False),
        ("charts/a/values.yaml", "seen_at: 1", False),
        ("config/locales/en.yml", "en: {seen_at: Seen}", False),
        ("src/i18n/de/parcel.json", '{"seen_at": "Gesehen"}', False),
        ("src/locales/pt-BR.ts", "export default { seen_at: 'Visto' }", False),
        ("lang/en/parcel.php", "return ['seen_at' => 'Seen'];", False),
        ("src/main/resources/messages_de.properties", "seen_at=Gesehen", False),
        ("src/i18n/loader.ts", "row.seen_at", True),
        ("config/reports.yml", "columns: [seen_at]", True),
        ("api/parcel.json", '{"fields": ["seen_at"]}', True),
        ("backup.sh", "# the newest by seen_at\nls\n", False),
        ("report.go", "\t// seen_at is obsolete\n", False),
        ("report.rb", "<<~SQL\n  #{row.seen_at}\nSQL\n", True),
    ],
)
def test_settings_and_translations_are_no_queries(collect, path, text, used):
    """Keys of tools and labels can have the name of a column; SQL in settings uses it."""
    assert usage(collect, COLUMN, NAMED | {path: text}) == (not used, path if used else "")
