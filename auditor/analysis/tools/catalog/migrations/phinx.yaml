# Phinx
programs: [phinx]
lists:
  migrating: migrate rollback
examples:
  phinx migrate: {effect: migrate}
