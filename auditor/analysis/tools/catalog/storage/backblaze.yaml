# Backblaze B2
programs: [b2, backblaze-b2]
commands:
  "*": {platform: source, waits: always}
examples:
  b2 upload ./site: {effect: unknown, platform: source, waits: true}
