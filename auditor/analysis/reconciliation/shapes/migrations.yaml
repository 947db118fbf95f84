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
harmless_commands: ["* assets:*", "* build", "* cache:*", "* collectstatic", "* compilemessages", "* ping", "* test",
  "* test:*", "* wait*", alembic current, alembic heads, artisan *:cache, artisan *:clear,
  artisan optimize, artisan queue:restart, artisan storage:link, aws s3, command, dockerize, k8s-wait-for, npm ci,
  prisma generate, wait-for*, wait_for*]

# Subcommands that only list, check or await something.
reading_subcommands: [check, describe, diff, get, help, history, info, lint, list, logs, pending, plan, show,
  showmigrations, status, validate, verify, version, wait]

# Subcommands that write the files of a migration, or install its tool.
authoring_subcommands: [create, generate, install, make, makemigrations, new]

# Options with which a command changes no database.
reporting_options: [--check, --create-only, --dry, --dry-run, --help, --list, --plan, --pretend, --status, --version]

# Parts of a word that turn migrations off, as in `--skip-migrations`.
negations: [disable, disabled, "false", "no", skip]

# Tools whose subcommands do not contain the word `migrate`. An unknown program that starts one needs a result too.
tool_names: [alembic, dbmate, dropdb, flyway, goose, liquibase, sqitch]

# Beginnings of the statements of a database client that keep the schema and all rows.
harmless_statements: ['\c', '\l', '\q', analyze, begin, commit, create database, create extension, create role,
  create user, grant, insert, refresh materialized view, reindex, select, set, show, use, vacuum]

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
