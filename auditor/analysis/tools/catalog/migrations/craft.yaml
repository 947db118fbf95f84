# Craft CMS
programs: [craft]
lists:
  migrating: migrate migrate/all migrate/up up
examples:
  php craft migrate/all: {effect: migrate}
