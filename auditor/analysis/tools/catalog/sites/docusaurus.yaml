# Docusaurus
programs: [docusaurus]
commands:
  deploy: {platform: source, waits: always}
examples:
  docusaurus deploy: {effect: unknown, platform: source, waits: true}
