# SQL statements as sqlglot parses them. Keep each list sorted.

# Kinds of objects that code refers to by name. Removing one can break the previous release.
# Add a kind that a query can contain.
named_objects:
  - aggregate
  - domain
  - extension
  - function
  - login
  - package
  - procedure
  - role
  - routine
  - schema
  - sequence
  - synonym
  - table
  - type
  - user
  - view

# Classes of sqlglot for statements that change neither columns nor rows. Add a class if all of its statements are
# harmless.
harmless_statements:
  - Analyze
  - Attach
  - Cache
  - Comment
  - Commit
  - Copy
  - Declare
  - Describe
  - Detach
  - EndStatement
  - Grant
  - Kill
  - LoadData
  - Pragma
  - Refresh
  - Revoke
  - Rollback
  - Semicolon
  - Set
  - Show
  - Transaction
  - Unset
  - Use

# First words of statements that change neither columns nor rows. They are used for statements that sqlglot cannot
# parse.
# Add a keyword if all statements that begin with it are harmless.
harmless_keywords:
  - ABORT
  - ANALYZE
  - ATTACH
  - AUDIT
  - BEGIN
  - CACHE
  - CHECKPOINT
  - CLOSE
  - COMMENT
  - COMMIT
  - COPY
  - DBMS_OUTPUT
  - DEALLOCATE
  - DECLARE
  - DESCRIBE
  - DETACH
  - ELSE
  - ELSIF
  - END
  - EXCEPTION
  - EXIT
  - EXPLAIN
  - FETCH
  - FLUSH
  - FOR
  - GO
  - GRANT
  - HANDLER
  - IF
  - IMPORT
  - INSERT
  - LOAD
  - LOCK
  - LOOP
  - MERGE
  - NOAUDIT
  - NULL
  - OPEN
  - OPTIMIZE
  - PRAGMA
  - PRINT
  - PROMPT
  - PURGE
  - RAISE
  - RAISERROR
  - REINDEX
  - RELEASE
  - REM
  - REPAIR
  - REPLACE
  - RESET
  - RETURN
  - REVOKE
  - ROLLBACK
  - SAVEPOINT
  - SELECT
  - SET
  - SHOW
  - SPOOL
  - START
  - THROW
  - UNLOCK
  - USE
  - VACUUM
  - VALUES
  - WAITFOR
  - WHEN
  - WHENEVER
  - WHILE
  - WITH
