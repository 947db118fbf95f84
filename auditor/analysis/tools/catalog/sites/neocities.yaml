# Neocities
programs: [neocities]
commands:
  "*": {platform: source, waits: always}
examples:
  neocities deploy: {effect: unknown, platform: source, waits: true}
