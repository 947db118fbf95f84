# LFTP and NcFTP
programs: [lftp, lftp-mirror, ncftpput]
commands:
  "*": {platform: source, waits: always}
examples:
  lftp upload ./site: {effect: unknown, platform: source, waits: true}
