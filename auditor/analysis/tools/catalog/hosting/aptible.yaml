# Aptible
programs: [aptible]
commands:
  deploy: {platform: other, waits: always}
actions:
  aptible/aptible-deploy-action: {platform: other, waits: always}
examples:
  aptible deploy: {effect: unknown, platform: other, waits: true}
