# pgroll
programs: [pgroll]
lists:
  migrating: complete rollback start
examples:
  pgroll complete: {effect: migrate}
