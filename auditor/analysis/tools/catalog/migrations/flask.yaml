# Flask-Migrate
programs: [flask]
lists:
  migrating: downgrade stamp upgrade
examples:
  flask db upgrade: {effect: migrate}
