# Mix
programs: [mix]
lists:
  checking_options of format: --check-formatted
  migrating: ecto.drop ecto.migrate ecto.reset ecto.rollback
wiping:
  ecto.drop, ecto.reset: always
  ecto.rollback: with --all
examples:
  mix format --check-formatted: {effect: check, check: lint, blocks: true}
  mix format: {effect: none}
  mix ecto.drop: {effect: migrate, wipe: "ecto.drop"}
  mix ecto.rollback --all: {effect: migrate, wipe: "ecto.rollback --all"}
  mix ecto.rollback: {wipe: ""}
