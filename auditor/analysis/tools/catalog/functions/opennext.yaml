# OpenNext for Cloudflare
programs: [opennextjs-cloudflare]
commands:
  deploy: {platform: source, waits: always}
examples:
  opennextjs-cloudflare deploy: {effect: unknown, platform: source, waits: true}
