# Hatchbox
programs: [hatchbox]
commands:
  "*": {platform: source, waits: never}
examples:
  hatchbox deploy: {effect: unknown, platform: source, waits: false}
