# Change types of Liquibase. Keep each list sorted.

# Change types that remove nothing that the previous release may use. Add a type that only adds objects or rows.
harmless_changes:
  - alterSequence
  - createFunction
  - createPackage
  - createPackageBody
  - createProcedure
  - createSequence
  - createTrigger
  - disableCheckConstraint
  - disableTrigger
  - dropAllForeignKeyConstraints
  - dropCheckConstraint
  - dropForeignKeyConstraint
  - dropIndex
  - dropPrimaryKey
  - dropTrigger
  - dropUniqueConstraint
  - empty
  - enableCheckConstraint
  - enableTrigger
  - insert
  - loadData
  - loadUpdateData
  - output
  - renameTrigger
  - setColumnRemarks
  - setTableRemarks
  - stop
  - tagDatabase
  - update

# Changes that add an index or a constraint.
index_and_constraint_changes:
  - addCheckConstraint
  - addForeignKeyConstraint
  - addPrimaryKey
  - addUniqueConstraint
  - createIndex
