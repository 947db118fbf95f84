# Capistrano
programs: [cap]
defaults: {hook: capistrano.record_migrations}
