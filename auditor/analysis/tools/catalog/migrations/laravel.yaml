# Laravel
programs: [artisan]
lists:
  migrating: db:wipe migrate migrate:fresh migrate:refresh migrate:reset migrate:rollback
examples:
  php artisan migrate: {effect: migrate}
