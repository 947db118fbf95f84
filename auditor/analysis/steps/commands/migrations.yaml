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
