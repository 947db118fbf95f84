# Architect
programs: [arc]
commands:
  "*": {platform: source, waits: always}
examples:
  arc deploy: {effect: unknown, platform: source, waits: true}
