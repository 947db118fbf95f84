# SST
programs: [sst]
traits: [package_program]
defaults: {hook: sst.note_waiting, builds_hook: sst.builds_image}
commands:
  "*": {platform: source, waits: always}
examples:
  sst deploy: {effect: unknown, platform: source, waits: true}
