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
examples:
  cf push shop: {effect: deploy, platform: source, waits: true}
  cf8 push shop --no-wait: {effect: deploy, tool: cf, waits: false}
  cf scale shop -i 2: {effect: change}
  cf target -s prod: {effect: none}
  cf curl /v3/apps -X DELETE: {effect: unknown}
