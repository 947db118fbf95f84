# Mix
programs: [mix]
lists:
  checking_options of format: --check-formatted
  migrating: ecto.drop ecto.migrate ecto.reset ecto.rollback
