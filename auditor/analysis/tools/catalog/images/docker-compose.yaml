# Docker Compose as a program of its own
programs: [docker-compose]
lists: {applying: up}
defaults: {hook: docker.client.record_compose}
