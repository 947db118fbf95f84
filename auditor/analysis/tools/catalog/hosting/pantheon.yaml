# Pantheon
programs: [terminus]
commands:
  "env:deploy": {platform: source, waits: always}
examples:
  "terminus env:deploy": {effect: unknown, platform: source, waits: true}
