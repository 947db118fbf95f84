# Convex
programs: [convex]
commands:
  deploy: {platform: source, waits: always}
examples:
  convex deploy: {effect: unknown, platform: source, waits: true}
