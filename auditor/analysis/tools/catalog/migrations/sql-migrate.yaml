# sql-migrate
programs: [sql-migrate]
lists:
  migrating: down redo skip up
examples:
  sql-migrate up: {effect: migrate}
