# Kustomize
programs: [kustomize]
key_platform: kubernetes
hook: kubectl.cluster.kustomize
traits: [deploying_options]
examples:
  kustomize version: {effect: none}
