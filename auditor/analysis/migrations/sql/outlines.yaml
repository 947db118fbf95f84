# Words that the outline of a statement keeps. See outlines.py.

# Keywords that the name of an object follows.
before_name: [add, call, column, constraint, drop, exec, execute, exists, function, index, into, modify, procedure,
  references, schema, sequence, table, trigger, truncate, type, update, view]

# Other keywords.
keywords: [after, algorithm, all, alter, analyze, and, as, attach, before, begin, bigint, boolean, by, cascade, case,
  change, char, character, check, cluster, collate, comment, commit, concurrently, convert, copy, create, database,
  date, deallocate, decimal, declare, default, delete, detach, disable, do, each, else, enable, end, engine, enum,
  event, exchange, extension, first, for, foreign, from, go, grant, identified, if, immediate, in, insert, int, integer,
  is, join, json, key, like, load, lock, login, materialized, merge, not, "null", "on", only, optimize, or, owner,
  partition, password, policy, prepare, primary, refresh, reindex, rename, replace, restrict, returns, revoke, role,
  rollback, row, select, set, settings, system, temporary, text, then, timestamp, to, transaction, unique, use, user,
  using, vacuum, values, varchar, when, where, while, with]
