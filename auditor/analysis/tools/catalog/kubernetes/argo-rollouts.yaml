# Argo Rollouts
programs: [argo-rollouts, kubectl-argo-rollouts]
key_platform: kubernetes
hook: kubectl.cluster.argo_rollouts
traits: [changes_services, general_client]
commands:
  create, set: deploy
  undo: rollback
  abort, delete, pause, promote, restart, retry, terminate: change
examples:
  kubectl-argo-rollouts undo shop -n prod: {effect: rollback, namespace: prod}
