# MkDocs
programs: [mkdocs]
commands:
  gh-deploy: {platform: source, waits: always}
examples:
  mkdocs gh-deploy: {effect: unknown, platform: source, waits: true}
