# Docker Compose as a program of its own
programs: [docker-compose]
lists:
  applying: up
  options: --build-arg --entrypoint --env --env-file --exit-code-from --file --profile --project-directory
    --project-name --pull --user --wait-timeout -e -f -p -u
defaults: {hook: docker.client.record_compose}
examples:
  docker-compose build: [{effect: check, check: build}, {effect: unknown}]
