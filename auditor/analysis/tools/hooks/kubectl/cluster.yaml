# Options and commands of programs that act on a Kubernetes cluster. Keep each list sorted.

# Commands of kubectl that only read from the cluster. Add a command that cannot change it.
kubectl_reads:
  - api-resources
  - api-versions
  - auth
  - cluster-info
  - describe
  - diff
  - events
  - explain
  - get
  - logs
  - port-forward
  - proxy
  - top
  - wait

# Commands of `argocd app`, Argo Rollouts and `kubectl rollout` that only read. Commands in no list are unknown.
reading_verbs:
  - diff
  - get
  - get-resource
  - help
  - history
  - list
  - logs
  - manifests
  - resources
  - status
  - wait

# Types of resources that run no Pods, as `kubectl create` and `kubectl get` name them, in the singular.
resources_without_pods:
  - clusterrole
  - clusterrolebinding
  - cm
  - configmap
  - ingress
  - namespace
  - ns
  - pdb
  - poddisruptionbudget
  - priorityclass
  - quota
  - role
  - rolebinding
  - sa
  - secret
  - service
  - serviceaccount
  - svc

# Subcommands of kubectl that do not use a cluster.
kubectl_local:
  - completion
  - config
  - help
  - krew
  - kustomize
  - login
  - logout
  - options
  - plugin
  - version
  - whoami
