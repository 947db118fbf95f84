# Cloudflare R2
programs: [cloudflare-r2, r2]
commands:
  "*": {platform: source, waits: always}
examples:
  cloudflare-r2 upload ./site: {effect: unknown, platform: source, waits: true}
