import pytest

from auditor.analysis.migrations.releases.usage import name_pattern


@pytest.mark.parametrize(
    "text",
    ["user_id", "userId", "UserId", "getUserId()", "USER_ID", "user-id", "o.user_id,", "old_user_id", '"UserID"'],
)
def test_a_name_is_found_in_every_spelling(text):
    """Snake, camel, Pascal and kebab case, also as a part of a longer name."""
    assert name_pattern("user_id").search(text)


@pytest.mark.parametrize("text", ["userident", "superuserid", "user", "id", "user id"])
def test_other_names_are_no_hit(text):
    """What only begins or ends like it is another name."""
    assert not name_pattern("user_id").search(text)


def test_a_row_is_called_in_the_singular():
    """Code names a table by the class of its rows."""
    assert name_pattern("categories", singular=True).search("class Category:")
    assert name_pattern("users", singular=True).search("class User(Model):")
    assert not name_pattern("users").search("class User(Model):")


FILES = {
    "migrations/1_a.sql": "CREATE TABLE users (id int, mail text); CREATE TABLE orders (id int);",
    "migrations/2_b.sql": "ALTER TABLE users DROP COLUMN mail;",
    "releases.yaml": "v1: [migrations/1_a.sql, app/a.py]\n",
}


@pytest.mark.parametrize(
    ("code", "expected"),
    [
        ("SELECT id FROM users", (True, "")),
        ("SELECT mail FROM users", (False, "app/a.py")),
        ("SELECT u.* FROM orders JOIN users u", (False, "app/a.py")),
        ("print('hello')", (False, "")),
    ],
)
def test_code_of_the_release_before_is_searched(collect, code, expected):
    """A column that goes is unused where its table is named and it is not; where no code uses the table, that tells nothing."""
    facts, _ = collect({**FILES, "app/a.py": code})
    change = facts["o/r/migrations/2_b.sql#drop users.mail"]
    assert (change.unused, change.used_by) == expected


@pytest.mark.parametrize(
    ("code", "used"),
    [
        ("", True),
        ('  self.ignored_columns += ["label"]', False),
        ("  self.ignored_columns = %w[label]\n  def name = label", True),
    ],
)
def test_activerecord_names_all_columns_that_it_is_not_told_to_ignore(collect, code, used):
    """So a column that no code names goes in a later release than the one that ignores it."""
    script = "class A < ActiveRecord::Migration[8.0]\n  def change\n    %s\n  end\nend\n"
    files = {
        "db/migrate/1_a.rb": script % "create_table(:parcels) { |t| t.string :label }",
        "db/migrate/2_b.rb": script % "remove_column :parcels, :label",
        "app/models/parcel.rb": f"class Parcel < ApplicationRecord\n{code}\nend\n",
        "releases.yaml": "v1: [db/migrate/1_a.rb, app/models/parcel.rb]\n",
    }
    change = collect(files)[0]["o/r/db/migrate/2_b.rb#drop parcels.label"]
    assert (change.unused, change.used_by) == (not used, "app/models/parcel.rb" if used else "")


@pytest.mark.parametrize(
    ("code", "expected"),
    [("SELECT state FROM users", (True, "")), ("CAST('new' AS user_state)", (False, "app/a.py"))],
)
def test_a_type_that_only_columns_had(collect, code, expected):
    """Code that writes texts to a column does not miss the type that it had."""
    files = {
        "migrations/1_a.sql": "CREATE TYPE user_state AS ENUM ('new'); CREATE TABLE users (state user_state);",
        "migrations/2_b.sql": "ALTER TABLE users ALTER state TYPE text; DROP TYPE user_state;",
        "app/a.py": code + " -- users",
        "releases.yaml": "v1: [migrations/1_a.sql, app/a.py]\n",
    }
    change = collect(files)[0]["o/r/migrations/2_b.sql#drop user_state"]
    assert (change.unused, change.used_by) == expected


@pytest.mark.parametrize(("table", "by"), [("good_job_settings", "Gemfile"), ("good_settings", "")])
def test_a_library_uses_its_tables(collect, table, by):
    """The code of an application need not name them."""
    files = {
        "migrations/1_a.sql": f"CREATE TABLE {table} (id int); CREATE TABLE orders (id int);",
        "migrations/2_b.sql": f"DROP TABLE {table};",
        "Gemfile": 'gem "good_job", "~> 4"',
        "app/a.rb": "Order.all",
        "releases.yaml": "v1: [migrations/1_a.sql, Gemfile, app/a.rb]\n",
    }
    facts, _ = collect(files)
    change = facts[f"o/r/migrations/2_b.sql#drop {table}"]
    assert (change.unused, change.used_by) == (by == "", by)


def test_migrations_that_were_deleted_since_are_no_code(collect, tmp_path):
    """What only an old migration or a dump of the schema names, nobody uses."""
    old = {"old/migrations/0_a.sql": "CREATE TABLE users (id int, mail text)", "db/schema.rb": 't.string "mail"'}
    held = "v1: [migrations/1_a.sql, app/a.py, db/schema.rb, old/migrations/0_a.sql]\n"

    def delete(root):
        (root / "old/migrations/0_a.sql").unlink()

    facts, _ = collect({**FILES, **old, "app/a.py": "SELECT id FROM users", "releases.yaml": held}, history=delete)
    assert facts["o/r/migrations/2_b.sql#drop users.mail"].unused


@pytest.mark.parametrize(
    ("column", "file", "code", "is_used"),
    [
        ("type", "a.ts", "export type Row = { id: number }; import { type Db } from './db';", False),
        ("type", "a.go", 'type Row struct { ID int }\nw.Header().Set("Content-Type", "text/plain")', False),
        ("class", "a.py", "class Row:\n    pass", False),
        ("order", "a.py", 'run("SELECT id FROM users ORDER BY id"); rows.order_by("id")', False),
        ("type", "a.ts", "type Row = { type: string };", True),
        ("type", "a.ts", "if (row.type as string) {}", True),
        ("type", "a.ts", "run(`SELECT id,\n  type kind\nFROM users`)", True),
        ("type", "a.go", "type Row struct {\n\tType string\n}", True),
        ("type", "a.py", "type = Column(String)", True),
        ("class", "a.rb", "run(<<~SQL)\n  SELECT class kind FROM users\nSQL", True),
        ("order", "a.py", """run('SELECT id FROM users ORDER BY "order"')""", True),
    ],
)
def test_a_keyword_is_not_a_use(collect, column, file, code, is_used):
    facts, _ = collect(
        {
            "migrations/1_a.sql": f'CREATE TABLE users (id int, "{column}" text);',
            "migrations/2_b.sql": f'ALTER TABLE users DROP COLUMN "{column}";',
            "releases.yaml": f"v1: [migrations/1_a.sql, {file}]\n",
            file: f'{code}\nrun("SELECT id FROM users")\n',
        }
    )
    assert facts[f"o/r/migrations/2_b.sql#drop users.{column}"].unused != is_used


@pytest.mark.parametrize(("field", "expected"), [("mail", "app/user.entity.ts"), ("name", "app/a.ts")])
def test_the_model_of_the_table_is_the_best_evidence(collect, field, expected):
    code = {"app/a.ts": "sendMail(user)", "app/user.entity.ts": f"class User {{ {field}: string }}"}
    facts, _ = collect({**FILES, **code, "releases.yaml": f"v1: [migrations/1_a.sql, {', '.join(code)}]\n"})
    assert facts["o/r/migrations/2_b.sql#drop users.mail"].used_by == expected


@pytest.mark.parametrize(
    ("column", "code", "is_unused"),
    [
        ("bio_fr", "class UserOptions(TranslationOptions):\n    fields = ('name', 'bio')", False),
        ("bio_pt_br", "class UserOptions(TranslationOptions):\n    fields = [\n'bio',\n]", False),
        ("bio_fr", "class UserOptions(TranslationOptions):\n    fields = ('name',)", True),
        ("bio_fr", "class UserForm(Form):\n    fields = ('bio',)", True),
        ("fee_currency", "class User(Base):\n    fee = MoneyField()", False),
        ("fee_currency", "class User(Base):\n    fee = DecimalField()", True),
    ],
)
def test_a_generated_column_is_used_with_its_field(collect, column, code, is_unused):
    files = {path: text.replace("mail", column) for path, text in FILES.items()}
    facts, _ = collect({**files, "app/a.py": code})
    assert facts[f"o/r/migrations/2_b.sql#drop users.{column}"].unused == is_unused
