# Skeema
programs: [skeema]
lists:
  migrating: push
examples:
  skeema push: {effect: migrate}
