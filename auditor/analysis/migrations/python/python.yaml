# Operations in Python migrations. Keep each list sorted.

# Operations of Alembic that change neither columns nor rows. Add an operation for indexes, constraints or comments.
harmless_alembic_operations:
  - autocommit_block
  - batch_alter_table
  - bulk_insert
  - create_exclude_constraint
  - create_foreign_key
  - create_primary_key
  - create_table_comment
  - create_unique_constraint
  - drop_index
  - drop_table_comment
  - f
  - get_bind
  - get_context

# Operations of Django that change neither columns nor rows. Add an operation for indexes, constraints or options.
harmless_django_operations:
  - AlterConstraint
  - AlterIndexTogether
  - AlterModelManagers
  - AlterModelTableComment
  - AlterOrderWithRespectTo
  - AlterUniqueTogether
  - CreateCollation
  - RemoveIndex
  - RemoveIndexConcurrently
  - RenameIndex

# SQL types of the types of SQLAlchemy that have another name.
sqlalchemy_types:
  AutoString: varchar
  BigInteger: bigint
  DOUBLE_PRECISION: double
  DateTime: timestamp
  Integer: int
  LargeBinary: blob
  SmallInteger: smallint
  String: varchar
  TIMESTAMP: timestamp
  Unicode: varchar
  UnicodeText: text
  Uuid: uuid
  VARCHAR: varchar
