# Percona Toolkit
programs: [pt-online-schema-change]
lists:
  migrating: --execute
examples:
  pt-online-schema-change --execute t=orders: {effect: migrate}
