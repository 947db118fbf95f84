# goose
programs: [goose]
lists:
  migrating: down down-to fix redo reset up up-by-one up-to
examples:
  goose up: {effect: migrate}
