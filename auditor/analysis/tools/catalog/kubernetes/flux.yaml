# Flux
programs: [flux]
key_platform: kubernetes
hook: kubectl.cluster.flux
traits: [changes_services, deploying_options]
lists:
  subcommands: build check completion create debug delete diff envsubst events export get list logs pull push reconcile
    resume stats suspend tag trace tree
commands:
  reconcile: deploy
  create, delete, resume, suspend: change
examples:
  flux bootstrap github: {effect: unknown}
