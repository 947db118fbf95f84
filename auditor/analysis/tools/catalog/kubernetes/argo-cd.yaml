# Argo CD
programs: [argocd]
keys: [ARGOCD_AUTH_TOKEN]
key_platform: kubernetes
hook: kubectl.cluster.argocd
traits: [changes_services, deploying_options, named_actions, rolls_back]
lists: {subcommands: account app cert completion context gpg login logout relogin repo}
values:
  other: --auth-token --client-crt --client-crt-key --dest-namespace --grpc-web-root-path --header --helm-set
    --helm-set-string --http-retry-max --info --kustomize-image --label --logformat --loglevel --operation-timeout
    --output --parameter --password --plugin-env --project --resource --retry-limit --revision --selector --server
    --server-crt --timeout --username --values -H -l -o -p
commands:
  app create, app set, app sync: deploy
  app rollback: rollback
  app actions, app delete, app patch, app terminate-op, app unset: change
actions:
  clowdhaus/argo-cd-action: {runs: "argocd {command} {options}"}
examples:
  argocd app sync shop: {effect: deploy, name: shop}
action_examples:
  - uses: clowdhaus/argo-cd-action@main
    with: {command: app sync shop}
    effects: {touches: [{verb: deploy, namespace: null}]}
