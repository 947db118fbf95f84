# lambroll
programs: [lambroll]
commands:
  deploy: {platform: other, waits: always}
examples:
  lambroll deploy: {effect: unknown, platform: other, waits: true}
