# EdgeOne Pages
programs: [edgeone]
commands:
  pages deploy: {platform: source, waits: always}
examples:
  edgeone pages deploy: {effect: unknown, platform: source, waits: true}
