# SeaORM
programs: [sea-orm-cli]
lists:
  migrating: down fresh refresh reset up
examples:
  sea-orm-cli migrate up: {effect: migrate}
