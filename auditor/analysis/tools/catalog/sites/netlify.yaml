# Netlify
programs: [netlify]
keys: [NETLIFY_AUTH_TOKEN]
key_platform: netlify
hook: clouds.client.record_command
traits: [deploying_options, hosting, named_actions, package_program, previews, verbs]
defaults: {platform: source, waits: always}
commands:
  build: {effect: check, check: build}
examples:
  netlify deploy --dir dist: {effect: deploy, environment: preview}
  netlify deploy --dir dist --prod: {effect: deploy, environment: production, waits: true}
