# tern
programs: [tern]
lists:
  migrating: migrate
examples:
  tern migrate: {effect: migrate}
