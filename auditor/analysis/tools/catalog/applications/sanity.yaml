# Sanity
programs: [sanity]
commands:
  "*": {platform: source, waits: always}
examples:
  sanity deploy: {effect: unknown, platform: source, waits: true}
