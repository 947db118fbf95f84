import time

import pytest

from auditor.analysis.migrations.ruby.migration import read

MIGRATION = """class Less < ActiveRecord::Migration[7.1]
  class Parcel < ApplicationRecord; end
  class Box < ApplicationRecord
    self.table_name = "old_boxes"
  end

  OLD = %%w[x y].freeze

  def up
    %s
  end

  def down
    drop_table :never
  end

  private

  def tidy(table, column)
    remove_column table, column
  end
end
"""


def told(code):
    found = read(MIGRATION % code)
    return [action if isinstance(action, str) else f"{action.verb} {action.object}" for action, _ in found.actions]


@pytest.mark.parametrize(
    ("code", "expected"),
    [
        ("remove_column :parcels, :label, :string", ["drop column parcels.label"]),
        ('remove_column("parcels", "label") if column_exists?(:parcels, :label)', ["drop column parcels.label"]),
        (
            "remove_columns :parcels,\n      :label, # old\n      :weight",
            ["drop column parcels.label", "drop column parcels.weight"],
        ),
        (
            "remove_reference :parcels, :owner, polymorphic: true",
            ["drop column parcels.owner_id", "drop column parcels.owner_type"],
        ),
        ("rename_column :parcels, :label, :name", ["rename column parcels.label"]),
        ("change_column :parcels, :label, :text, null: false", ["type parcels.label", "required parcels.label"]),
        ("change_column_null :parcels, :label, false", ["required parcels.label"]),
        ("change_column_default :parcels, :label, from: 'a', to: nil", ["no default parcels.label"]),
        ("drop_table :parcels do |t|\n      t.string :label\n    end", ["drop parcels"]),
        ("rename_table :parcels, :boxes", ["rename parcels"]),
        ("safety_assured { remove_column :parcels, :label }", ["drop column parcels.label"]),
        ("safety_assured do\n      remove_column :parcels, :label\n    end", ["drop column parcels.label"]),
        ("reversible do |dir|\n      dir.up { drop_table :a }\n      dir.down { drop_table :b }\n    end", ["drop a"]),
        (
            "change_table :parcels, bulk: true do |t|\n      t.remove :label\n      t.index :id\n    end",
            ["drop column parcels.label", "constraint parcels"],
        ),
        (
            "add_check_constraint :parcels, 'label IS NOT NULL', name: 'c'",
            ["required parcels.label", "constraint parcels.label"],
        ),
        ("create_table :crates, force: true do |t|\n      t.string :label\n    end", ["drop crates", "create crates"]),
        ("execute <<~SQL\n      DROP TABLE a; -- end\n    SQL", ["      DROP TABLE a; -- end\n"]),
        ("add_index :parcels, %i[label weight]; enable_extension 'citext'", ["constraint parcels"]),
        ("%i[a b].each do |name|\n      drop_table name\n    end", ["drop a", "drop b"]),
        ("OLD.each { |name| remove_column :parcels, name }", ["drop column parcels.x", "drop column parcels.y"]),
        ("tidy(:parcels, :label)", ["drop column parcels.label"]),
        ("count = execute(<<~SQL.squish).first['n'].to_i\n      SELECT 1\n    SQL", ["      SELECT 1\n"]),
        ('execute "DELETE FROM a WHERE b = #{row["b"]}"', ["DELETE FROM a WHERE b = _made_up_"]),
        ("Parcel.delete_all", ["empty parcels"]),
        ("Parcel.unscoped.update_all(label: 'x')", ["overwrite parcels.label"]),
        ("Parcel.update_all('label = name')", ["UPDATE parcels SET label = name"]),
        ("Box.in_batches.update_all(label: 'x')", ["overwrite old_boxes.label"]),
        ("first, others = Parcel.order(:id).pluck(:id).then { |ids| [ids.first, ids.drop(1)] }", []),
        ("Rails.logger.info 'will remove all'; TidyJob.perform_later", []),
        ("Parcel.where(label: nil).update_all(label: '')", []),
        ("Parcel.find_each do |parcel|\n      parcel.update!(label: parcel.name)\n    end", []),
        (
            "remove_columns :parcels, *%i[label weight]",
            ["drop column parcels.label", "drop column parcels.weight"],
        ),
        ("execute %(DROP TABLE a)", ["DROP TABLE a"]),
        ('execute "DROP TABLE a;" \\\n      "\\nDROP TABLE b"', ["DROP TABLE a;\nDROP TABLE b"]),
        ("table_exists?(:a) && drop_table(:a)", ["drop a"]),
        (
            "Parcel.in_batches(of: 9) do |rows|\n      rows.update_all label: 'x'\n      sleep 0.1\n    end",
            ["overwrite parcels.label"],
        ),
        ("Parcel.unscoped.in_batches { |rows| rows.delete_all }", ["empty parcels"]),
        ("Parcel.in_batches { |rows| rows.where(label: nil).update_all(label: 'x') }", []),
        ("Parcel.where(label: nil).in_batches { |rows| rows.update_all(label: 'x') }", []),
        ("Parcel.find_each { |parcel| parcel.destroy! }", ["empty parcels"]),
        ("Parcel.find_each { |parcel| parcel.destroy! if parcel.label.nil? }", []),
        ("Parcel.find_each do |parcel|\n      next if parcel.label\n      parcel.destroy!\n    end", []),
        ("title = 'a'\n    return title.delete_prefix('b')", []),
    ],
)
def test_literal_operations_are_read(code, expected):
    """On the way up, in blocks and behind conditions; what changes some rows takes nothing away."""
    assert told(code) == expected
    assert read(MIGRATION % code).errors == []


@pytest.mark.parametrize(
    ("files", "kept"),
    [
        ({"config/database.yml": "default: &a\n  adapter: trilogy\nproduction:\n  <<: *a\n"}, True),
        ({"config/database.yml": "test:\n  adapter: mysql2\nproduction:\n  adapter: postgresql\n"}, False),
        ({"Gemfile": 'gem "mysql2"\n'}, True),
        ({"Gemfile": 'gem "sqlite3"\n'}, True),
        ({"Gemfile": 'gem "pg"\n'}, False),
        ({}, False),
    ],
)
def test_the_length_of_a_string_depends_on_the_database(collect, files, kept):
    """Without a limit, it is 255 characters in MySQL and unlimited in others."""
    first = "class A < ActiveRecord::Migration[7.1]\n  def change\n    create_table(:parcels) { |t| t.string :label }\n  end\nend\n"
    files = {
        "db/migrate/1_a.rb": first,
        "db/migrate/2_b.rb": MIGRATION % "change_column :parcels, :label, :string, limit: 4096",
        "releases.yaml": "v1: [db/migrate/1_a.rb]\n",
    } | files
    assert ("o/r/db/migrate/2_b.rb#type parcels.label" not in collect(files)[0]) is kept


@pytest.mark.parametrize(
    "code",
    [
        "remove_column TABLE, :label",
        "remove_column :parcels, name",
        "names.each do |name|\n      drop_table name\n    end",
        "Shop::Parcel.delete_all",
        "count = execute(text).first",
        "execute('SELECT id FROM a').each { |id| delete_it(id) }",
        "clean_up_labels",
        "update_view :labels, version: 2",
        "ActiveRecord::Base.connection.drop_table(:parcels)",
        "Parcel.columns.each { |column| change_column_null :parcels, column.name, false }",
        "name = 'a'\n    names.each do |name|\n      drop_table name\n    end",
        "if true",
        'say "not closed',
    ],
)
def test_what_is_not_written_out_is_named(code):
    """Names that are worked out, other code and what is no Ruby are errors, never nothing."""
    assert read(MIGRATION % code).errors


@pytest.mark.parametrize("code", ["`", "a<<~A ", "%w[", "["])
def test_repeated_code_ends_in_an_error(code):
    """The parser needs quadratic time for some invalid code, therefore its time is limited."""
    start = time.thread_time()
    script = read(MIGRATION % (code * (100_000 // len(code))))
    assert time.thread_time() - start < 5
    assert (script.actions, len(script.errors)) == ([], 1)


def test_long_migrations_are_complete():
    """A migration can create a whole schema."""
    script = read(MIGRATION % ("drop_table :a\n" * 15_000))
    assert (len(script.actions), script.errors) == (15_000, [])


def test_a_new_column_says_whether_a_value_is_needed():
    """A default counts, also one that is worked out; timestamps have none."""
    code = """create_table :crates, id: :uuid do |t|
      t.string :label, null: false, limit: 9
      t.references :parcel, null: false, default: -> { 'x()' }
      t.timestamps
    end"""
    [(made, line)] = read(MIGRATION % code).actions
    assert line == 10
    assert [(column.name, column.type.name, column.required, column.has_default) for column in made.columns] == [
        ("id", "uuid", True, True),
        ("label", "varchar", True, False),
        ("parcel_id", "bigint", True, True),
        ("created_at", "timestamp", True, False),
        ("updated_at", "timestamp", True, False),
    ]


def test_a_column_that_rails_code_reads_is_missed(collect):
    """Rails calls the table by the class of its rows."""
    first = (
        "class A < ActiveRecord::Migration[7.1]\n  def change\n    create_table :parcels do |t|\n"
        "      t.string :label\n    end\n  end\nend\n"
    )
    facts, gaps = collect(
        {
            "db/migrate/20240101000000_a.rb": first,
            "db/migrate/20240201000000_b.rb": MIGRATION % "remove_column :parcels, :label",
            "app/models/parcel.rb": "Parcel.pluck(:label)",
            "releases.yaml": "v1: [db/migrate/20240101000000_a.rb, app/models/parcel.rb]\n",
        }
    )
    change = facts["o/r/db/migrate/20240201000000_b.rb#drop parcels.label"]
    assert (change.before, change.used_by, change.at.line, gaps) == ("v1", "app/models/parcel.rb", 10, [])
