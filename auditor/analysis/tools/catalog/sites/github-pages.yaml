# GitHub Pages
programs: [gh-pages]
commands:
  "*": {platform: source, waits: always}
examples:
  gh-pages deploy: {effect: unknown, platform: source, waits: true}
