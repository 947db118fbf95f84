# Drizzle Kit
programs: [drizzle-kit]
lists:
  migrating: drop migrate push push:mysql push:pg push:sqlite
examples:
  drizzle-kit migrate: {effect: migrate}
