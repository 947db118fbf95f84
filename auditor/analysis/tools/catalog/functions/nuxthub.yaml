# NuxtHub
programs: [nuxthub]
commands:
  deploy: {platform: source, waits: always}
examples:
  nuxthub deploy: {effect: unknown, platform: source, waits: true}
