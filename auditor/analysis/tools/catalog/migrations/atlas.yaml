# Atlas
programs: [atlas]
lists:
  migrating: apply clean down
examples:
  atlas migrate apply: {effect: migrate}
