# Capistrano
programs: [cap]
key_platform: ssh
defaults: {hook: capistrano.record_migrations}
