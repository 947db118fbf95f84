# FTP
programs: [ftp]
traits: [deploying_action]
commands:
  "*": {platform: source, waits: always}
examples:
  ftp upload ./site: {effect: unknown, platform: source, waits: true}
