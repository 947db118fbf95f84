# Internet Computer
programs: [dfx]
commands:
  deploy: {platform: source, waits: always}
examples:
  dfx deploy: {effect: unknown, platform: source, waits: true}
