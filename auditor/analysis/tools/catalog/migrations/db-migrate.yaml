# db-migrate
programs: [db-migrate]
lists:
  migrating: down reset up
examples:
  db-migrate up: {effect: migrate}
