# platformOS
programs: [pos-cli]
commands:
  deploy: {platform: source, waits: always}
examples:
  pos-cli deploy: {effect: unknown, platform: source, waits: true}
