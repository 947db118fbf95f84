# gh-ost
programs: [gh-ost]
lists:
  migrating: --execute
examples:
  gh-ost --table=orders --execute: {effect: migrate}
