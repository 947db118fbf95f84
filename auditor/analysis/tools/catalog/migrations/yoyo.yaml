# Yoyo
programs: [yoyo]
lists:
  migrating: apply break-lock develop reapply rollback unmark
examples:
  yoyo apply: {effect: migrate}
