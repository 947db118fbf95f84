# Expo Application Services
programs: [eas]
commands:
  deploy, update: {platform: source, waits: always}
examples:
  eas deploy: {effect: unknown, platform: source, waits: true}
