# DigitalOcean
programs: [doctl]
keys: [DIGITALOCEAN_ACCESS_TOKEN, DIGITALOCEAN_TOKEN, DO_TOKEN]
hook: clouds.client.record_command
traits: [deploying_options, named_actions, verbs]
commands:
  app create-deployment, app update, apps create, apps create-deployment, apps update:
    {effect: deploy, platform: other, waits: with --wait}
  serverless deploy: {platform: source, waits: always}
actions:
  digitalocean/app_action, digitalocean/app_action/deploy: {platform: other, waits: always}
examples:
  doctl apps update shop --spec app.yaml: {effect: deploy, waits: false}
  doctl apps create-deployment shop --wait: {effect: deploy, waits: true}
