# Dokku
programs: [dokku]
key_platform: ssh
traits: [deploying_action]
commands:
  "*": {platform: source, waits: always}
actions:
  dokku/github-action: {platform: source, waits: always, builds_hook: configured_builds.has_dockerfile}
examples:
  dokku deploy: {effect: unknown, platform: source, waits: true}
