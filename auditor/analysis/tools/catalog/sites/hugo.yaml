# Hugo
programs: [hugo]
commands:
  deploy: {platform: source, waits: always}
examples:
  hugo deploy: [{effect: check}, {effect: unknown, platform: source, waits: true}]
