# Surge
programs: [surge]
traits: [deploying_action]
commands:
  "*": {platform: source, waits: always}
examples:
  surge deploy: {effect: unknown, platform: source, waits: true}
