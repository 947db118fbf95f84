# dbmate
programs: [dbmate]
lists:
  migrating: down drop migrate rollback up
examples:
  dbmate up: {effect: migrate}
