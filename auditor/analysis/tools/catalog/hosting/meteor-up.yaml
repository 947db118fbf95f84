# Meteor Up
programs: [mup]
commands:
  deploy: {platform: source, waits: always}
examples:
  mup deploy: {effect: unknown, platform: source, waits: true}
