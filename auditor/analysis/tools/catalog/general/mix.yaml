# Mix
programs: [mix]
lists:
  checking_options of format: --check-formatted
  migrating: ecto.drop ecto.migrate ecto.reset ecto.rollback
examples:
  mix format --check-formatted: {effect: check, check: lint, blocks: true}
  mix format: {effect: check, check: lint, blocks: false}
