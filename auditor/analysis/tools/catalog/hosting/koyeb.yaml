# Koyeb
programs: [koyeb]
commands:
  service, services: {platform: other, waits: with --wait}
actions:
  koyeb/action-git-deploy: {platform: other, waits: always}
examples:
  koyeb service: {effect: unknown, platform: other, waits: false}
  koyeb service --wait: {effect: unknown, waits: true}
