# Podman
programs: [podman]
hook: docker.client.record_command
traits: [deploying_options]
examples:
  podman build -t acme/shop:1 .: [{effect: build, pushes: false}, {effect: check}]
