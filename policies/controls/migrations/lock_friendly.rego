# METADATA
# title: PostgreSQL migrations avoid long locks on tables in use
# description: |
#   - The control fails for `CREATE INDEX` without `CONCURRENTLY`, because this statement blocks all write
#     access to the table. `ON ONLY` is allowed, unless a migration created the table without partitions.
#   - Locks last until the commit. The control fails for `VALIDATE CONSTRAINT`, or an `UPDATE` of all rows,
#     after a statement in the same transaction has locked the table. The result is unknown if the file does
#     not show whether it runs in one transaction. Transactions across migrations are not evaluated.
#   - The control fails for `SET NOT NULL`, unless a validated `CHECK` constraint already excludes NULL.
#   - The control fails if the default of a new column differs from row to row, such as a random UUID.
#     PostgreSQL then rewrites the whole table.
#   - In SQL, it fails for a new check or foreign key without `NOT VALID`, and for a new unique or primary
#     key without `USING INDEX`. It also fails for `REINDEX` without `CONCURRENTLY`, and for `VACUUM FULL`,
#     `CLUSTER`, `SET TABLESPACE` and `SET LOGGED`, and for a new exclusion constraint.
#   - It fails for SQL that converts a column between common types, such as `int` and `bigint`. Other types,
#     the precision of timestamps, and columns that no migration created, are not evaluated.
#     A change between `timestamp` and `timestamptz` fails if the column has an index.
#   - It fails for `ATTACH PARTITION`, unless the key cannot be NULL and has a validated `CHECK` constraint.
#     The result is unknown if this constraint has other values than the bounds. Operators are not compared.
#     A default partition is not evaluated.
#   - The result is unknown if such a statement is in code whose database is unknown.
#   - Migrations that were released before the audit period are not evaluated.
# related_resources:
#   - ref: https://www.postgresql.org/docs/current/explicit-locking.html
#     description: PostgreSQL, explicit locking
# custom:
#   risk: A migration can block queries on a table that is in use
#   summary: >-
#     PostgreSQL migrations must avoid statements that lock a table while they process every row, such as
#     `CREATE INDEX` without `CONCURRENTLY`. Tables created in the same migration are not affected.
#   severity: low
#   step: 3
#   aspects: [design]
#   subjects: [schema_change]
#   subjects_description: statements that process all rows of a table in use
#   reads: [schema_change.holds]
#   per: repository
#   prerequisite: 3
#   safeguard: true
#   frameworks:
#     soc2-tsc-2017-2022: [CC8.1]
#     nist-800-53-r5: [CM-3]
#   remediation: |
#     Create indexes with `CONCURRENTLY`, in a migration that runs outside a transaction. For goose, add
#     `-- +goose NO TRANSACTION` to the file. Before `SET NOT
#     NULL`, run `ADD CONSTRAINT c CHECK (note IS NOT NULL) NOT VALID` first. Run `VALIDATE CONSTRAINT c`
#     in a later migration that you deploy separately. If
#     the default of a new column differs from row to row, first add the column without the default. Fill the
#     column in batches, and then set the default. For a partitioned table, create the index with `ON ONLY`.
#     Then index each partition with `CONCURRENTLY`, and add that index with `ALTER INDEX … ATTACH PARTITION`.
#   remediation_examples:
#     SQL: |
#       CREATE INDEX CONCURRENTLY orders_note ON orders (note);
#   examples:
#     passes: |
#       CREATE INDEX CONCURRENTLY orders_note ON orders (note);
#     fails: |
#       CREATE INDEX orders_note ON orders (note);    -- blocks writes to orders until the index is complete
#   added_in: "0.1.0"
package controls.migrations.lock_friendly

subjects contains id if some id, _ in _locks

failures contains object.union({"subject": id, "message": message, "at": change.at}, _fix(id)) if {
	some id, change in _locks
	is_string(change.holds)
	change.holds != ""
	message := sprintf("This migration locks `%v` while it %v.", [change.object, change.holds])
}

_locks[id] := change if {
	some id, change in input.schema_change
	data.lib.scope.production_file(id)
	change.change == "lock"
	change.recent
}

_fix(id) := {"fix": fix} if {
	fix := _sql_fixes[input.schema_change[id].holds]
} else := {"fix": _advice(input.schema_change[id].holds, suffix)} if {
	[[_, suffix]] := regex.find_all_string_submatch_n(`\.([cm]?js|ts|cs|php|exs|py|rb)#`, id, 1)
} else := {}

_advice(holds, suffix) := object.get(_index_fixes, suffix, _index_fixes.js) if {
	contains(holds, "CONCURRENTLY")
} else := concat(" ", [
	"First, run `ALTER TABLE orders ADD CONSTRAINT c CHECK (note IS NOT NULL) NOT VALID` as SQL.",
	"Run `ALTER TABLE orders VALIDATE CONSTRAINT c` in a later migration, and then make the column mandatory.",
	_separately,
]) if {
	contains(holds, "NULL")
} else := "First, add the column without the default. Fill the column in batches, and then set the default."

# The keys are values of `schema_change.holds`, from `analysis/migrations/sql`.
_sql_fixes := {
	"builds the index of a constraint without USING INDEX": concat(" ", [
		"Run `CREATE UNIQUE INDEX CONCURRENTLY` outside a transaction.",
		"Then add the constraint with `USING INDEX`.",
	]),
	"builds the index of an exclusion constraint": "Add the constraint in a maintenance window.",
	"checks all rows for a constraint without NOT VALID": concat(" ", [
		"Add the constraint with `ADD CONSTRAINT` and `NOT VALID`.",
		"Run `VALIDATE CONSTRAINT` in a later migration.",
		_separately,
	]),
	"checks all rows for the bounds of the partition": concat(" ", [
		"First, add a `CHECK` with `NOT VALID` that repeats the bounds and has `IS NOT NULL` for the key.",
		"Run `VALIDATE CONSTRAINT` in a later migration, and then attach the table.",
		_separately,
	]),
	"converts all rows to another type": "Add a column with the new type, and fill it in batches.",
	"rewrites the whole table": "Remove the statement from the migration, and run it in a maintenance window.",
	"runs a blocking REINDEX": "Run `REINDEX` with `CONCURRENTLY`, outside a transaction.",
	"updates all rows in the transaction that locked the table": concat(" ", [
		"Remove the `UPDATE`, and fill the column in batches after the migration.",
		"Move statements that need the values to a later release.",
	]),
	"validates a constraint in the transaction that locked the table": concat(" ", [
		"Run `VALIDATE CONSTRAINT` in a later migration, before other changes of the table.",
		_separately,
	]),
}

_separately := "Deploy that migration separately, because some tools run all migrations in one transaction."

_index_fixes := {
	"cs": concat(" ", [
		"Create the index with",
		"`migrationBuilder.Sql(\"CREATE INDEX CONCURRENTLY orders_note ON orders (note)\",",
		"suppressTransaction: true);`.",
	]),
	"exs": concat(" ", [
		"Create the index with `create index(:orders, [:note], concurrently: true)`.",
		"Add `@disable_ddl_transaction true` and `@disable_migration_lock true` to the module.",
	]),
	"js": concat(" ", [
		"Run `CREATE INDEX CONCURRENTLY orders_note ON orders (note)` as SQL, outside a transaction.",
		"In Knex, add `exports.config = { transaction: false }`.",
		"In Kysely, set `disableTransactions: true` for the `Migrator`.",
	]),
	"php": concat(" ", [
		"Run `CREATE INDEX CONCURRENTLY orders_note ON orders (note)` as SQL, outside a transaction.",
		"In Laravel, add `public $withinTransaction = false;`.",
		"In Doctrine, return `false` from `isTransactional()`.",
	]),
	"py": concat(" ", [
		"In Alembic, pass `postgresql_concurrently=True` to `create_index`,",
		"inside `with op.get_context().autocommit_block():`.",
		"In Django, use `AddIndexConcurrently` with `atomic = False`, and set `db_index=False` for a new field.",
	]),
	"rb": concat(" ", [
		"Pass `algorithm: :concurrently` to `add_index`,",
		"or `index: { algorithm: :concurrently }` to `add_reference`.",
		"Add `disable_ddl_transaction!` to the class.",
	]),
}
