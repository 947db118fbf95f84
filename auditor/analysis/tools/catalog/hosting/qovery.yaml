# Qovery
programs: [qovery]
commands:
  application deploy, application redeploy: {platform: other, waits: with --watch -w}
examples:
  qovery application deploy: {effect: unknown, platform: other, waits: false}
  qovery application deploy --watch: {effect: unknown, waits: true}
