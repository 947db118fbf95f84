# Clients of Amazon S3
programs: [s3, s3cmd, s3deploy, s5cmd]
commands:
  "*": {platform: source, waits: always}
examples:
  s3 upload ./site: {effect: unknown, platform: source, waits: true}
