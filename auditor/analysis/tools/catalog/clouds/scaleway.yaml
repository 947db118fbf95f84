# Scaleway. Its client and the action also succeed if a container reaches the state `error`.
programs: [scw]
hook: clouds.client.record_command
traits: [named_actions, verbs]
commands:
  container container deploy, container container update: {effect: deploy, platform: containers, waits: never}
actions:
  scaleway/action-scw: {hook: logging_in.log_in_with_key, credentials: "{secret-key}", runs: "scw {args}"}
  philibea/scaleway-containers-deploy: {platform: other, waits: never}
examples:
  scw container container update 1 registry-image=acme/shop:1 --wait: {effect: deploy, images: "acme/shop:1", waits: false}
action_examples:
  - uses: scaleway/action-scw@v0
    with: {secret-key: "${{ secrets.SHOP_KEY }}"}
    after: [{run: "kubectl set image deploy/shop shop=ghcr.io/my-org/shop:v1.4.0 -n prod"}]
    effects: {logins: [cloud secret], touches: [{verb: deploy, namespace: prod, images: [tag], credential: SHOP_KEY}]}
