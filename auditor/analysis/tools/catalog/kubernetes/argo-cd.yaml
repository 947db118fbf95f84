# Argo CD
programs: [argocd]
keys: [ARGOCD_AUTH_TOKEN]
key_platform: kubernetes
hook: kubectl.cluster.argocd
traits: [changes_services, deploying_options, named_actions, rolls_back]
lists: {subcommands: account app cert completion context gpg login logout relogin repo}
actions:
  clowdhaus/argo-cd-action: {runs: "argocd {command} {options}"}
examples:
  argocd app sync shop: {effect: deploy, name: shop}
action_examples:
  - uses: clowdhaus/argo-cd-action@main
    with: {command: app sync shop}
    effects: {touches: [{verb: deploy, namespace: null}]}
