# Programs that change databases. Keep each list sorted.

# Programs that run SQL on a database. Add a command-line client of a database.
database_clients:
  - cockroach
  - dropdb
  - dropuser
  - mariadb
  - mysql
  - pg_restore
  - psql
  - sqlcmd
  - sqlite3
  - sqlplus
  - usql

# Options with which a migration tool only reports what it would apply.
reporting_options:
  - --check
  - --dry-run
  - --dump-sql
  - --help
  - --plan
  - --pretend
  - -dryrun

# Programs whose first argument is a script or task of the project. Add an interpreter or a task runner.
script_runners: [bun, deno, go, just, make, node, npm, php, pnpm, python, python3, ruby, task, ts-node, tsx, yarn]

# Words beside `migrate` in the name or the arguments of a script that applies migrations. Add only words that cannot
# mean that the script creates, checks or reverts a migration.
forward_words: [apply, database, db, deploy, latest, prod, production, run, schema, up]

# Package for Node.js -> its function that only applies the pending migrations.
forward_calls:
  drizzle-orm: migrate
  knex: latest
  kysely: migrateToLatest
  typeorm: runMigrations
  umzug: up

# Functions and keywords in such a script that change no database. Add only those that connect, report or build a path.
neutral_calls: [String, async, catch, close, config, connect, cwd, destroy, dirname, drizzle, end, error, exit,
  fileURLToPath, finally, for, forEach, function, if, info, initialize, join, knex, log, neon, now, postgres, require,
  resolve, then, warn]
