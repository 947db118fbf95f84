# Zappa
programs: [zappa]
commands:
  "*": {platform: source, waits: always}
examples:
  zappa deploy: {effect: unknown, platform: source, waits: true}
