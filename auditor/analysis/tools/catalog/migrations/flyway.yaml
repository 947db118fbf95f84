# Flyway
programs: [flyway]
lists:
  migrating: baseline clean migrate repair undo
examples:
  flyway migrate: {effect: migrate}
