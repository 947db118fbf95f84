# Clever Cloud
programs: [clever, clever-cloud]
traits: [deploying_action]
commands:
  deploy, restart: {platform: source, waits: unless --exit-on=deploy-start -e=deploy-start}
actions:
  47ng/actions-clever-cloud: {platform: source, waits: unless timeout}
examples:
  clever deploy: {effect: unknown, platform: source, waits: true}
  clever deploy --exit-on=deploy-start: {effect: unknown, waits: false}
