# Kamal
programs: [kamal]
key_platform: ssh
hook: kamal.client.record_command
traits:
  [changes_services, deploying_options, named_actions, remote_commands, remote_requests, rolls_back, tags_only]
values: {destination: -d --destination, other: -c --config-file --version}
lists:
  code: exec
  subcommands: accessory app audit build config deploy details docs env envify init lock proxy prune push redeploy
    registry remove rollback secrets server setup
defaults: {platform: containers, waits: always, hook: kamal.client.record_push, deployment_hook: kamal.client.add_image}
commands:
  app boot, deploy, redeploy, setup: deploy
  rollback: rollback
  accessory, app, env, proxy, prune, remove, server: change
  accessory details, accessory logs, app containers, app details, app logs, app version, audit, details, lock: observe
actions:
  igor-alexandrov/kamal-deploy: {runs: "kamal deploy --destination={environment}"}
examples:
  kamal deploy -d production: [{effect: deploy, platform: containers, waits: true}, {effect: build, pushes: true}]
  kamal deploy --skip-push: {effect: deploy}
  kamal build push: {effect: build, pushes: true}
  kamal app logs: {effect: observe}
  kamal upgrade: {effect: unknown}
action_examples:
  - uses: igor-alexandrov/kamal-deploy@v0.6.0
    with: {environment: production}
    effects:
      builds: [{image: "${image}", tags: ["${{ github.sha }}"], pushes: true}]
      publishes: [{image: "${image}", tag: "${{ github.sha }}", by: build}]
      touches: [{verb: deploy, namespace: null, images: [tag], waits: deployment}]
