# Netlify
programs: [netlify]
keys: [NETLIFY_AUTH_TOKEN]
key_platform: netlify
hook: clouds.client.record_command
traits: [deploying_options, hosting, named_actions, package_program, previews, verbs]
defaults: {platform: source, waits: always}
commands:
  build: {effect: check, check: build}
actions:
  nwtgck/actions-netlify: {hook: websites.deploy_to_netlify, traits: [previews]}
examples:
  netlify deploy --dir dist: {effect: deploy, environment: preview}
  netlify deploy --dir dist --prod: {effect: deploy, environment: production, waits: true}
action_examples:
  - uses: nwtgck/actions-netlify@v3
    with: {publish-dir: dist, production-deploy: true}
    effects: {touches: [{verb: deploy, environment: production}]}
  - uses: nwtgck/actions-netlify@v3
    with: {publish-dir: dist, production-branch: main}
    effects: {touches: [{verb: deploy, environment: production}]}
  - uses: nwtgck/actions-netlify@v3
    with: {production-deploy: true}
    env: {NETLIFY_AUTH_TOKEN: "${{ secrets.SHOP_KEY }}"}
    effects: {touches: [{verb: deploy, environment: production, credential: SHOP_KEY}]}
