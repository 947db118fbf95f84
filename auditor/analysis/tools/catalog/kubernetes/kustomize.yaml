# Kustomize
programs: [kustomize]
hook: kubectl.cluster.kustomize
traits: [deploying_options]
examples:
  kustomize version: {effect: none}
