# SQLx
programs: [sqlx]
lists:
  migrating: drop reset revert run
examples:
  sqlx migrate run: {effect: migrate}
