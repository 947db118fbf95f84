# Commands and settings that are known to leave the schema to the migrations. Keep each list sorted.

# Commands

# Programs that only handle files, texts, processes or the network.
harmless_programs: ["#", "((", ":", "[", "[[", ack, ag, awk, base64, basename, break, cat, cd, chgrp, chmod, chown,
  continue, cp, createdb, curl, cut, date, df, dig, dirname, du, echo, env, envsubst, exit, export, expr, "false", find,
  getent, gh, git, grep, gzip, head, hostname, id, install, jq, kill, killall, ln, ls, mkdir, mktemp, mv, mysqldump, nc,
  nginx, nproc, nslookup, openssl, pg_dump, pg_isready, pgrep, ping, pkill, printenv, printf, ps, pwd, read, readlink,
  realpath, return, rg, rm, rsync, sed, seq, set, shift, sleep, sort, stat, sync, tail, tar, tee, test, touch, tr,
  "true", ulimit, umask, uname, uniq, unset, unzip, update-ca-certificates, wait, wc, wget, which, whoami, yq]

# Further commands that change no schema. Each word is a glob for the program or for one of its first operands.
harmless_commands: ["* wait-for-*", "* wait_for_*", alembic current, alembic heads, artisan *:cache, artisan *:clear,
  artisan optimize, artisan queue:restart, artisan storage:link, artisan test, aws s3, celery inspect, command,
  console assets:install, console cache:*, dockerize, dotnet build, dotnet test, go build, go test, k8s-wait-for,
  manage.py collectstatic, manage.py compilemessages, manage.py makemigrations, manage.py test, mariadb-admin ping,
  mix test, mysqladmin ping, next build, npm ci, nuxt build, prisma generate, rails assets:*, rails test, rails test:*,
  rake assets:*, rake test, rake test:*, redis-cli ping, valkey-cli ping, vite build, wait-for*, wait_for*]

# Words that can precede the subcommand of a migration tool: its groups of commands, and its drivers.
command_groups: [clickhouse, database, db, doctrine, migrate, migration, migrations, mssql, mysql, pgx, postgres,
  schema, sqlite3, up]

# Subcommands of a migration tool that only list, check or await something.
reading_subcommands: [check, describe, diff, get, help, history, info, lint, list, logs, pending, plan, show,
  showmigrations, status, validate, verify, version, wait]

# Subcommands that write the files of a migration, or install its tool.
authoring_subcommands: [create, generate, install, make, makemigrations, new]

# Options with which a migration tool changes no database.
reporting_options: [--check, --create-only, --dry, --dry-run, --help, --list, --plan, --pretend, --status, --version]

# Parts of a word that turn migrations off, as in `--skip-migrations`.
negations: [disable, disabled, "false", "no", skip]

# Tools whose subcommands do not contain the word `migrate`. An unknown program that starts one needs a result too.
tool_names: [alembic, dbmate, dropdb, flyway, goose, liquibase, sqitch]

# Beginnings of the statements of a database client that keep the schema and all rows, as regular expressions.
harmless_statements: ['\\(c|connect|conninfo|d[a-z]?|l|list|q)', 'analyze( \S+ ?\([^()]*\))?', begin, commit,
  create (database|extension|role|user), 'grant [\w ,]+? (on|to)', 'insert( ignore)? into [^\s(]+( ?\([^()]*\))?',
  refresh materialized view, reindex, select, set, show, use, 'vacuum( ?\([^()]*\))?']

# Words that can precede `(` in such a statement: keywords, types, and built-in functions that keep all rows.
harmless_calls: [all, and, any, array, as, avg, by, cast, char, coalesce, concat, conflict, count, crypt,
  current_database, current_setting, database, decimal, exists, from, gen_random_uuid, gen_salt, in, join, length, lower,
  max, md5, min, nextval, not, now, numeric, "on", or, pg_database_size, pg_is_in_recovery, pg_size_pretty, pg_sleep,
  select, setval, sum, to_regclass, upper, using, uuid, uuid_generate_v4, values, varchar, version, where]

# Options of migration tools that select the database, the files or the output, as globs. They are in lowercase and
# without punctuation. `*` has those of all tools. For Flyway and Liquibase, the settings below count too.
tool_options:
  "*": "*config *configuration *connection *database *dir *directory *env *environment *host *password *path *port
    *schema *table *timeout *url *user *username c debug e loglevel no*color noansi nointeraction q quiet silent v
    verbose vv vvv"
  ace: compactoutput force
  alembic: n name raiseerr x
  artisan: force isolated n step
  atlas: baseline dirformat format txmode u var
  console: allornothing allownomigration em n nodebug
  craft: interactive nobackup
  db-migrate: m
  dbmate: d envfile nodumpschema strict u wait
  django-admin: fakeinitial noinput settings skipchecks traceback verbosity
  dotnet: context framework nobuild p project s startupproject
  flask: app d x
  flyway: color n x
  golang-migrate: prefetch source
  goose: allowmissing certfile sslcert sslkey
  knex: client cwd esm knexfile
  liquibase: contextfilter hubmode labelfilter showsummary
  manage.py: fakeinitial noinput settings skipchecks traceback verbosity
  migrate: prefetch source
  mix: r repo
  node-pg-migrate: checkorder d databaseurlvar f j m migrationfilelanguage s singletransaction t tsconfig tsx
  prisma: acceptdataloss forcereset skipgenerate  # its `wiping` rows evaluate the first two
  rails: trace
  rake: trace
  sea-orm-cli: d s u
  sqitch: d registry t target verify
  sqlx: d source
  tern: connstring m migrations
  typeorm: d datasource t transaction
  yoyo: b batch d noconfigfile

# Programs that start the command after their first operand.
user_switchers: [gosu, su-exec]

# Servers and workers, which a script can start in any position. The words are as in `harmless_commands`.
servers: [apache2-foreground, artisan horizon, artisan octane:start, artisan queue:work, artisan serve, caddy, celery,
  daphne, fastapi run, flask run, granian, gunicorn, hypercorn, next start, php-fpm*, puma, rails s, rails server,
  sidekiq, unicorn, uvicorn, uwsgi]

# Settings. Their names are in lowercase and without punctuation, so that a variable equals its property.

# Files with settings, as globs -> the tool whose name their keys omit.
settings_files:
  application*.properties: ""
  application*.yaml: ""
  application*.yml: ""
  flyway*.conf: flyway
  flyway*.toml: flyway
  liquibase*.properties: liquibase
  ormconfig.json: typeorm

# Ends of the names of the settings that select profiles or further files with settings.
profile_settings: [quarkusprofile, springconfigadditionallocation, springconfigimport, springconfiglocation,
  springprofilesactive, springprofilesdefault, springprofilesinclude]

# End of the name of a switch -> the values with which it changes no schema.
switches:
  cleandisabled: "true"
  cleanonvalidationerror: "false"
  databaseaction: none validate
  databasegeneration: none validate
  ddlauto: none validate
  dropfirst: "false"
  generateddl: "false"
  hbm2ddlauto: none validate
  schemamanagementstrategy: none validate
  typeormdropschema: "false"
  typeormsynchronize: "false"

# Migration tools, with the frameworks that configure them. Each of their settings is a switch or in `tool_settings`.
configured_tools: [flyway, liquibase, quarkusflyway, quarkusliquibase, springflyway, springliquibase]

# Settings of these tools that select the database, the files or the output, as globs.
tool_settings: ["*changelog", "*changelogfile", "*contexts", "*encoding", "*host", "*name", "*password", "*port",
  "*schema", "*schemas", "*sqlmigrationprefix", "*table", "*tablespace", "*url", "*user", "*version",
  baselinedescription, baselineonmigrate, classpath, connectretries*, driver*, edition, enabled, environment,
  failonmissinglocations, group, headless, id, jdbcproperties*, labels, licensekey, locations, lockretrycount, log*,
  migrateatstart, mixed, outoforder, outputtype, parameters*, placeholder*, postgresqltransactionallock, searchpath,
  showbanner, sqlmigrationseparator, sqlmigrationsuffixes, validatemigrationnaming, validateonmigrate]
