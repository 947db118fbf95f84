# Rclone
programs: [rclone]
lists:
  options: --config --exclude --filter --header-upload --include --stats --transfers
defaults: {hook: rclone.record_upload}
commands:
  "*": {platform: source, waits: always}
examples:
  rclone upload ./site: {effect: unknown, platform: source, waits: true}
