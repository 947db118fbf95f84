# kubectl
programs: [kubectl, k3s, kubecolor]
key_platform: kubernetes
hook: kubectl.cluster.kubectl
traits: [changes_services, deploying_options, named_actions]
lists: {applying: apply create env patch replace}
examples:
  kubectl set image deploy/shop shop=acme/shop:1 -n prod: {effect: deploy, namespace: prod, images: "acme/shop:1"}
  kubectl-1.29 get pods: {effect: observe}
