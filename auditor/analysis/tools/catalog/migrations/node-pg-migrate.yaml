# node-pg-migrate
programs: [node-pg-migrate]
lists:
  migrating: down redo up
examples:
  node-pg-migrate up: {effect: migrate}
