# Knative
programs: [kn]
commands:
  service: {platform: other, waits: unless --no-wait --wait=false}
examples:
  kn service: {effect: unknown, platform: other, waits: true}
  kn service --no-wait: {effect: unknown, waits: false}
