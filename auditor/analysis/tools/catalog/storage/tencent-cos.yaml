# Tencent Cloud Object Storage
programs: [coscli, coscmd, tencent-cos]
commands:
  "*": {platform: source, waits: always}
examples:
  coscli upload ./site: {effect: unknown, platform: source, waits: true}
