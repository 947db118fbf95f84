# Programs that create a cluster which exists only during the job
programs: [k0s, k3d, kind, microk8s, minikube]
hook: kubectl.kube_contexts.create_cluster
examples:
  kind create cluster; kubectl delete pod shop: {effect: none}
