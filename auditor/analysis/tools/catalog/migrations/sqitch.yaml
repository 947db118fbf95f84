# Sqitch
programs: [sqitch]
lists:
  migrating: checkout deploy rebase revert
examples:
  sqitch deploy: {effect: migrate}
