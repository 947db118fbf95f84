# kubectx and kubens
programs: [kubectx, kubens]
hook: kubectl.kube_contexts.kubectx
examples:
  kubectx live; kubens prod; kubectl delete pod shop: {effect: change, cluster: live, namespace: prod}
