# Modal
programs: [modal]
commands:
  deploy: {platform: source, waits: always}
examples:
  modal deploy: {effect: unknown, platform: source, waits: true}
