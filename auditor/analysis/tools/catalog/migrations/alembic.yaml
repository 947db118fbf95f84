# Alembic
programs: [alembic]
lists:
  migrating: downgrade stamp upgrade
examples:
  alembic upgrade head: {effect: migrate}
