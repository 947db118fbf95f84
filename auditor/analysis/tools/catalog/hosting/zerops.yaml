# Zerops
programs: [zcli]
commands:
  service deploy, service push: {platform: source, waits: unless --no-wait}
examples:
  zcli service deploy: {effect: unknown, platform: source, waits: true}
  zcli service deploy --no-wait: {effect: unknown, waits: false}
