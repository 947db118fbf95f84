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
  digitalocean/action-doctl:
    {hook: logging_in.log_in_with_key, credentials: "{token}", runs: "doctl {args}", disabled_by: no_auth=true}
  digitalocean/app_action, digitalocean/app_action/deploy: {platform: other, waits: always}
examples:
  doctl apps update shop --spec app.yaml: {effect: deploy, waits: false}
  doctl apps create-deployment shop --wait: {effect: deploy, waits: true}
action_examples:
  - uses: digitalocean/action-doctl@v2
    with: {token: "${{ secrets.SHOP_KEY }}"}
    after: [{run: "kubectl set image deploy/shop shop=ghcr.io/my-org/shop:v1.4.0 -n prod"}]
    effects: {logins: [cloud secret], touches: [{verb: deploy, namespace: prod, images: [tag], credential: SHOP_KEY}]}
  - {uses: digitalocean/action-doctl@v2, with: {no_auth: true}, effects: {}}
