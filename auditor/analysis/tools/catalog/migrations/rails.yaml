# Ruby on Rails
programs: [rails, rake]
lists:
  migrating: db:drop db:migrate db:migrate:down db:migrate:redo db:migrate:reset db:prepare db:purge db:reset
    db:rollback db:schema:load db:setup db:structure:load db:truncate_all
examples:
  rails db:migrate: {effect: migrate}
