# CapRover
programs: [caprover]
traits: [deploying_action]
commands:
  deploy: {platform: other, waits: never}  # it ends with the build
actions:
  caprover/deploy-from-github: {platform: other, waits: never}  # it ends with the build
examples:
  caprover deploy: {effect: unknown, platform: other, waits: false}
