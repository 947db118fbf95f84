# PartyKit
programs: [partykit]
commands:
  deploy: {platform: source, waits: always}
examples:
  partykit deploy: {effect: unknown, platform: source, waits: true}
