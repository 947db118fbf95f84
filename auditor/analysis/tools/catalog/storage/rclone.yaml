# Rclone
programs: [rclone]
defaults: {hook: rclone.record_upload}
commands:
  "*": {platform: source, waits: always}
examples:
  rclone upload ./site: {effect: unknown, platform: source, waits: true}
