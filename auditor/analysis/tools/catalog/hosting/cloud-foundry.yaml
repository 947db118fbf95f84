# Cloud Foundry
programs: [cf]
keys: [CF_PASSWORD]
hook: clouds.client.record_command
traits: [changes_services, named_actions, verbs, writes_deploy]
values: {request: -X -d}
defaults: {platform: source, waits: unless --no-wait}
commands:
  api, app, apps, env, events, routes, service, services, target, tasks: none
  curl: {when: unless request, effect: none}
actions:
  cloud-gov/cg-cli-tools: {hook: deploying.run_cloud_foundry}
examples:
  cf push shop: {effect: deploy, platform: source, waits: true}
  cf8 push shop --no-wait: {effect: deploy, tool: cf, waits: false}
  cf scale shop -i 2: {effect: change}
  cf target -s prod: {effect: none}
  cf curl /v3/apps -X DELETE: {effect: unknown}
action_examples:
  - uses: cloud-gov/cg-cli-tools@main
    with: {cf_username: ci, cf_password: "${{ secrets.SHOP_KEY }}", cf_org: shop, cf_space: prod, cf_command: push}
    effects: &space-deployed {touches: [{verb: deploy, environment: prod, credential: SHOP_KEY, waits: deployment}]}
  - uses: cloud-gov/cg-cli-tools@main
    with: {cf_password: "${{ secrets.SHOP_KEY }}", cf_space: prod}
    effects: *space-deployed
  - uses: cloud-gov/cg-cli-tools@main
    with: {cf_password: "${{ secrets.SHOP_KEY }}", cf_space: prod, command: "cd api && cf push"}
    effects: *space-deployed
  - uses: cloud-gov/cg-cli-tools@main
    with: {cf_password: "${{ secrets.SHOP_KEY }}", cf_space: "${{ vars.CHOICE }}"}
    effects: {touches: [{verb: deploy, credential: SHOP_KEY, waits: deployment}]}
