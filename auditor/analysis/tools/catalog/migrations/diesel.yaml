# Diesel
programs: [diesel]
lists:
  migrating: redo reset revert run
examples:
  diesel migration run: {effect: migrate}
