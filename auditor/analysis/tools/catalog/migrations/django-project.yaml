# The script of a Django project
programs: [manage.py]
lists:
  migrating: flush migrate reset_db sqlflush
examples:
  python manage.py migrate: {effect: migrate}
