# Sequelize
programs: [sequelize, sequelize-cli]
lists:
  migrating: db:drop db:migrate db:migrate:undo db:migrate:undo:all
examples:
  sequelize db:migrate: {effect: migrate}
