# DigitalOcean Spaces
programs: [digitalocean-spaces, do-spaces]
commands:
  "*": {platform: source, waits: always}
examples:
  digitalocean-spaces upload ./site: {effect: unknown, platform: source, waits: true}
