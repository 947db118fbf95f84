# AWS Chalice
programs: [chalice]
commands:
  deploy: {platform: source, waits: always}
examples:
  chalice deploy: {effect: unknown, platform: source, waits: true}
