# Argo Rollouts
programs: [argo-rollouts, kubectl-argo-rollouts]
key_platform: kubernetes
hook: kubectl.cluster.argo_rollouts
traits: [changes_services]
examples:
  kubectl-argo-rollouts undo shop -n prod: {effect: rollback, namespace: prod}
