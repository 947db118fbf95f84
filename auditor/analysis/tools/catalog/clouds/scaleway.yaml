# Scaleway. Its client and the action also succeed if a container reaches the state `error`.
programs: [scw]
hook: clouds.client.record_command
traits: [named_actions, verbs]
commands:
  container container deploy, container container update: {effect: deploy, platform: containers, waits: never}
actions:
  philibea/scaleway-containers-deploy: {platform: other, waits: never}
examples:
  scw container container update 1 registry-image=acme/shop:1 --wait: {effect: deploy, images: "acme/shop:1", waits: false}
