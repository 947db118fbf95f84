# MinIO Client
programs: [mc]
commands:
  cp, mirror: {platform: source, waits: always}
examples:
  mc cp: {effect: unknown, platform: source, waits: true}
