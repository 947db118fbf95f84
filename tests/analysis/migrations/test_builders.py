"""Migrations in JavaScript, TypeScript, C#, PHP and Elixir."""

from pathlib import Path

import pytest

from auditor.analysis.migrations.builders.migration import read_migration
from auditor.analysis.migrations.comparing import losses
from auditor.analysis.migrations.schema import Schema
from auditor.model.facts.migrations import SchemaChange
from auditor.readers.text.document import Document
from tests.analysis.migrations.builders import DROP, FILES

CREATE = "knex.raw('CREATE TABLE users (id int NOT NULL, mail varchar(100))')"


def read(framework, code, dialect="postgres"):
    suffix, template = FILES[framework]
    text = template % code
    return read_migration(f"1_a.{suffix}", Document("", "a", text.encode()), text, "a", dialect)


@pytest.mark.parametrize(
    ("framework", "code", "expected"),
    [
        ("knex", "await knex.schema.table('users', t => t.dropColumn('mail'))", "drop column"),
        ("knex", "knex.schema.table('users', t => { const c = t.text('a'); c.notNullable() })", "not null"),
        ("knex", "knex.schema.table('users', t => t.date('a').notNullable().defaultTo(knex.raw('now()')))", ""),
        ("knex", "knex.schema.table('users', t => t.string('mail', 50).alter())", "type"),
        ("knex", "knex.schema.table('users', t => t.string('mail', 200).alter())", ""),
        ("knex", "const drop = (n) => knex.schema.dropTable(n); for (const n of ['users']) drop(n)", "drop table"),
        ("knex", f"const all = []; all.push(knex.raw('{DROP}')); await Promise.all(all)", "drop column"),
        ("knex", "knex('users').del()", "delete"),
        ("knex", "knex('users').where({}).update({mail: ''})", "update"),
        ("knex", "knex('users').where('id', 1).del()", ""),
        ("laravel", "DB::table('users')->delete(1);", ""),
        ("typeorm", f"await q.query(`{DROP}`)", "drop column"),
        ("typeorm", "await q.addColumn('users', new TableColumn({name: 'a', type: 'int'}))", "not null"),
        ("typeorm", "await q.createTable(new Table({name: 'a', columns: [{name: 'b', type: 'int'}]}), true)", ""),
        ("sequelize", "q.sequelize.transaction(async t => q.renameColumn('users', 'mail', 'a'))", "rename"),
        ("sequelize", "q.addColumn('users', 'a', {allowNull: false, defaultValue: Sequelize.UUIDV4})", "not null"),
        ("sequelize", "q.addColumn('users', 'a', Sequelize.STRING(9))", ""),
        ("kysely", "db.schema.alterTable('users').addColumn('a', 'text').dropColumn('mail').execute()", "drop column"),
        ("kysely", f"await sql`{DROP}`.execute(db)", "drop column"),
        ("lucid", "this.schema.alterTable(this.n, t => t.dropColumn('mail'))", "drop column"),
        ("lucid", "this.schema.table(this.n, t => t.date('a').notNullable().defaultTo(this.now()))", ""),
        ("lucid", f"this.defer(async db => db.rawQuery('{DROP}'))", "drop column"),
        ("unnamed", "database.schema.table('users', t => t.dropColumn('mail'))", "drop column"),
        ("typeorm", "await q.connection.getRepository(User).save(seeds)", ""),
        ("typeorm", f"if ((await q.getTable('users'))?.findColumnByName('mail')) q.query('{DROP}')", "drop column"),
        ("knex", "knex.raw('ALTER TABLE `users` ADD COLUMN (`a` CHAR(9), `b` INT NOT NULL)')", "not null"),
        ("mikro", f"this.addSql('{DROP}')", "drop column"),
        ("payload", f"await db.execute(sql`{DROP}`)", "drop column"),
        ("pgm", "pgm.alterColumn('users', 'mail', {notNull: true})", "not null"),
        ("ef", 'm.DropColumn(table: "Users", name: "Mail");', "drop column"),
        ("ef", 'm.Sql(@"DROP TABLE ""Users""");', "drop table"),
        ("ef", 'm.Sql("""\n-- note\nDROP TABLE users\n""");', "drop table"),
        ("ef", 'm.Sql($"""\n-- note\nDROP TABLE users\n""");', "drop table"),
        ("ef", 'm.AddColumn<int>(name: "A", table: "Users");', "not null"),
        ("ef", 'm.AddColumn<int>(name: "A", table: "Users", nullable: false, defaultValue: 0);', ""),
        ("laravel", "Schema::table('users', fn ($t) => $t->dropColumn(['mail']));", "drop column"),
        ("laravel", "Schema::table('users', fn ($t) => $t->foreignId('a')->constrained()->nullable());", "not null"),
        ("laravel", "Schema::table('users', fn ($t) => $t->foreignId('a')->nullable()->constrained());", ""),
        ("laravel", "Schema::dropIfExists('of_a_package');", "drop table"),
        ("laravel", "Schema::dropIfExists('a'); Schema::create('a', fn ($t) => $t->id());", ""),
        ("doctrine", f"$this->addSql(<<<SQL\n-- note\n{DROP}\nSQL);", "drop column"),
        ("doctrine", f"$this->addSql(<<<'SQL'\n-- note\n{DROP}\nSQL);", "drop column"),
        ("doctrine", "$n = 'use'; $this->addSql(<<<SQL\nDROP TABLE {$n}rs\nSQL);", "drop table"),
        ("ecto", "alter table(:users) do remove :mail end", "drop column"),
        ("ecto", "rename table(:users), :mail, to: :a", "rename"),
        ("ecto", "rename table(:users), to: table(:a)", "rename"),
        ("ecto", 'execute "SELECT 1", &undo/0', ""),
        ("ecto", 'execute "SELECT 1", "DROP TABLE users"', ""),
        ("ecto", f'unless Mix.env() == :test do execute "{DROP}" end', "drop column"),
    ],
)
def test_only_destructive_calls_of_the_forward_function_are_losses(framework, code, expected):
    step, schema = read(framework, code), Schema()
    schema.run([read("knex", CREATE)])
    before = schema.snapshot()
    schema.run([step])
    assert not step.errors
    assert " ".join(loss.change for loss in losses(before, schema) if not loss.maybe) == expected


@pytest.mark.parametrize(
    ("framework", "code"),
    [
        ("knex", "await tidy(knex)"),
        ("knex", "knex.schema.table('users', tidy)"),
        ("knex", "knex.schema[verb]('users')"),
        ("knex", "knex.schema.dropTable(process.env.NAME)"),
        ("knex", "knex.raw(`SELECT 1 ${more}`)"),
        ("knex", "knex.raw('ALTER TABLE users DROP COLUMN ??', ['mail'])"),
        ("knex", "knex.raw('DROP TABLE IF EXISTS :name:', {name: 'users'})"),
        ("knex", "let s = 'DROP TABLE users'; if (a) s = 'SELECT 1'; knex.raw(s)"),
        ("knex", "let s = 'SELECT 1'; s += more; knex.raw(s)"),
        ("knex", "const n = ['a']; n.push(b); n.forEach(x => knex.schema.dropTable(x))"),
        ("knex", "const q = knex('users'); if (a) q.where('id', 1); q.del()"),
        ("knex", "knex.schema.table('users', t => a ? t.dropNullable('mail') : t.setNullable('mail'))"),
        ("knex", "const f = (a = tidy()) => 1; f()"),
        ("knex", "knex.schema.dropTable('a' 'b')"),
        ("sequelize", "q.sequelize.transaction(tidy)"),
        ("sequelize", "q.addColumn('users', 'a', {...shared})"),
        ("sequelize", "q.addColumn('users', 'a', {allowNull: flag})"),
        ("sequelize", "q.changeColumn('users', 'mail', {type: custom})"),
        ("ef", "m.Tidy();"),
        ("ef", 'var s = "DROP TABLE users;"; s += "SELECT 1"; m.Sql(s);'),
        ("laravel", "User::truncate();"),
        ("laravel", "Schema::table('users', fn ($t) => $t->$verb('a'));"),
        ("laravel", "include 'tidy.php';"),
        ("ecto", "tidy"),
        ("ecto", "execute(Mix.env())"),
        ("ecto", "Mix.Task.run(:tidy)"),
        ("ecto", "execute(&tidy/0)"),
        ("ecto", "execute(fn -> tidy() end)"),
    ],
)
def test_code_that_is_not_understood_is_reported_with_its_line(framework, code):
    assert {line for _, line in read(framework, code).errors} == {2}


@pytest.mark.parametrize(
    "code",
    ["const f = () => f(); f()", "let a = 'x';" + "a = a + a;" * 60, "[" * 3000 + "]" * 3000, " " * 2**20],
    ids=["recursion", "text", "depth", "size"],
)
def test_code_beyond_the_limits_is_unknown(code):
    assert read("knex", code).errors == [("the code is too large or too complex", 1)]


@pytest.mark.parametrize(
    ("options", "dialect", "locks"),
    [("", "postgres", True), (", concurrently: true", "postgres", False), ("", "mysql", False)],
)
def test_an_index_locks_a_table_only_in_postgresql(options, dialect, locks):
    step = read("ecto", f"create index(:users, [:mail]{options})", dialect)
    assert any(statement_action.action.slow for statement_action in step.statement_actions) == locks


def test_a_template_is_reported_at_its_first_line_and_has_the_comment():
    step = read("kysely", f"// contract-of: 1_a\nawait sql`\n{DROP}\n`.execute(db)")
    assert [statement_action.line for statement_action in step.statement_actions] == [3]
    assert [text.strip() for text, _ in step.comments] == ["contract-of: 1_a"]


def release_and_add(collect, old, new, folder="migrations"):
    template = FILES["knex"][1]
    facts, gaps = collect(
        {
            f"{folder}/1_a.js": template % old,
            f"{folder}/2_b.js": template % new,
            "db/users.js": "query('SELECT mail FROM users')",
            "app.js": "query('SELECT id FROM users')",
            "releases.yaml": f"v1.0.0: [{folder}/1_a.js, db/users.js, app.js]",
        }
    )
    return [fact for fact in facts.values() if isinstance(fact, SchemaChange)], gaps


@pytest.mark.parametrize("folder", ["migrations", "db"])
def test_a_removed_column_is_searched_in_the_previous_release(collect, folder):
    changes, gaps = release_and_add(collect, CREATE, f"knex.raw('{DROP}')", folder)
    assert [(change.object, change.released, bool(change.unused)) for change in changes] == [
        ("users.mail", True, False)
    ]
    assert not gaps


def test_actions_are_applied_in_the_order_of_execution(collect):
    code = "const drop = () => knex.raw('DROP TABLE a');\nknex.schema.createTable('a', t => t.text('b')); drop()"
    assert release_and_add(collect, CREATE, code) == ([], [])


def test_a_new_migration_is_unknown_although_a_released_one_calls_the_same_helper(collect):
    _, gaps = release_and_add(collect, "tidy('a')", "tidy('users')")
    assert [(gap.path, gap.line) for gap in gaps if gap.kind == "schema_change"] == [("o/r/migrations/2_b.js", 2)]


@pytest.mark.parametrize("case", Path(__file__).with_name("destructive_builders.txt").read_text().splitlines())
def test_a_destructive_migration_fails_or_is_unknown(collect, case):
    """Each line has a framework and the body of its forward function, or a suffix and a whole file."""
    framework, _, code = case.partition(" ")
    suffix, template = FILES.get(framework, (framework, "%s"))
    tables = (
        "CREATE TABLE users (mail text, first_name text, score double precision, lastSeen date, data jsonb);"
        "CREATE TABLE old (a int); CREATE TABLE api_keys (level int NOT NULL DEFAULT 1); CREATE TABLE categories ()"
    )
    facts, gaps = collect(
        {
            "migrations/1_a.js": FILES["knex"][1] % f"knex.raw('{tables}')",
            f"migrations/20260101_b.{suffix}": template % code,
            "app.js": "use(User.mail, User.firstName, User.last_seen, Category, 'api_keys', 'legacy')",
            "releases.yaml": "v1.0.0: [migrations/1_a.js, app.js]",
        }
    )
    changes = [fact for fact in facts.values() if isinstance(fact, SchemaChange) and fact.change != "lock"]
    assert any(not change.unused for change in changes) or any(gap.kind == "schema_change" for gap in gaps)


@pytest.mark.parametrize(
    "text",
    [
        "module.exports = class A { t = 'a'; up(queryRunner) { queryRunner.dropTable(this.t) } }",
        "exports.up = void 0; function up(knex) { var t = 'a'; knex.schema.dropTable(t) } exports.up = up",
        "const up = (knex) => knex.schema.dropTable('a'); export default { up }",
        "export const shorthands = undefined; const up = (pgm) => pgm.dropTable('a'); export { up }",
    ],
)
def test_usual_exports_are_read(text):
    step = read_migration("1_a.js", Document("", "a", text.encode()), text, "a", "")
    assert (step.errors, [statement_action.action.name for statement_action in step.statement_actions]) == ([], ["a"])


def test_thousands_of_variables_exceed_the_limit():
    code = "".join(f"$a{number} = 1;" for number in range(3000))
    assert read("laravel", code).errors == [("the code is too large or too complex", 1)]
