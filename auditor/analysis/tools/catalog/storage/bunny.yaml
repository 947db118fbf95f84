# bunny.net, and other content delivery networks
programs: [bunnycdn, bunnycdn-storage, cdn]
commands:
  "*": {platform: source, waits: always}
examples:
  bunnycdn upload ./site: {effect: unknown, platform: source, waits: true}
