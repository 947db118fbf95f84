# TypeORM
programs: [typeorm]
lists:
  migrating: migration:revert migration:run schema:drop schema:sync
examples:
  typeorm migration:run: {effect: migrate}
