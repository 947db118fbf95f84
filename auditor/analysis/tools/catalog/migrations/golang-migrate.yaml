# golang-migrate
programs: [golang-migrate, migrate]
lists:
  migrating: down drop force goto up
examples:
  migrate -path db up: {effect: migrate}
