# Serverless Framework
programs: [serverless, sls]
keys: [SERVERLESS_ACCESS_KEY]
hook: clouds.client.record_command
traits: [deploying_options, hosting, named_actions, package_program, rolls_back, verbs]
defaults:
  platform: source
  waits: always
  deployment_hook: clouds.serverless_images.add_images
  builds_hook: clouds.serverless_images.builds_image
commands:
  package: {effect: check, check: build}
actions:
  serverless/github-action: {runs: "serverless {args}"}
examples:
  sls deploy --stage prod: {effect: deploy, platform: source, waits: true}
  serverless package: {effect: check, check: build}
action_examples:
  - uses: serverless/github-action@v3
    with: {args: deploy --stage prod}
    effects: {touches: [{verb: deploy, namespace: null, waits: deployment}]}
  - uses: serverless/github-action@v3
    with: {entrypoint: /bin/sh, args: '-c "cd api && serverless deploy --stage prod"'}
    effects: {touches: [{verb: deploy, namespace: null, waits: deployment}]}
