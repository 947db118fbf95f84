# Trigger.dev
programs: [trigger.dev]
defaults: {builds_hook: configured_builds.has_registry}
commands:
  "*": {platform: source, waits: always}
examples:
  trigger.dev deploy: {effect: unknown, platform: source, waits: true}
