# MikroORM
programs: [mikro-orm]
lists:
  migrating: migration:down migration:fresh migration:up schema:drop schema:fresh schema:update
examples:
  mikro-orm migration:up: {effect: migrate}
