# Docker
programs: [docker]
hook: docker.client.record_command
traits: [changes_services, deploying_options]
lists:
  applying: deploy up
  subcommands of service: inspect list logs ls ps
  subcommands of stack: config list ls ps services
defaults: {platform: other, waits: with --wait}
actions:
  alex-ac/github-action-ssh-docker-compose: {platform: other, waits: never}
examples:
  docker build --push -t acme/shop:1 .: [{effect: build, images: "acme/shop:1", pushes: true}, {effect: check}]
  docker service rm shop: {effect: unknown}
