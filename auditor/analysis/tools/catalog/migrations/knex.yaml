# Knex
programs: [knex]
lists:
  migrating: migrate:down migrate:latest migrate:rollback migrate:up
examples:
  knex migrate:latest: {effect: migrate}
