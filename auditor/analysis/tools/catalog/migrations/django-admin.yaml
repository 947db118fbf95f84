# Django
programs: [django-admin]
lists:
  migrating: flush migrate reset_db
examples:
  django-admin migrate: {effect: migrate}
