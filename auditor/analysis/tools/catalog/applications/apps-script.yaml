# Google Apps Script
programs: [clasp]
commands:
  deploy, push: {platform: source, waits: always}
examples:
  clasp deploy: {effect: unknown, platform: source, waits: true}
