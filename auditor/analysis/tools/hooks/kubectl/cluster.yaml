# Options and commands of programs that act on a Kubernetes cluster. Keep each list sorted.

# Options of kubectl with a value. If an option is missing here, auditor reads its value as an argument.
kubectl_options:
  - --cascade
  - --container
  - --docker-password
  - --docker-server
  - --docker-username
  - --field-manager
  - --field-selector
  - --filename
  - --for
  - --from-env-file
  - --from-file
  - --from-literal
  - --grace-period
  - --image
  - --kustomize
  - --output
  - --overrides
  - --patch
  - --patch-file
  - --replicas
  - --request-timeout
  - --restart
  - --revision
  - --selector
  - --since
  - --tail
  - --timeout
  - --timeout-seconds
  - --to-revision
  - --type
  - -c
  - -f
  - -k
  - -l
  - -o
  - -p

# Options of `argocd` with a value. If an option is missing here, auditor reads its value as an argument.
argocd_options:
  - --auth-token
  - --dest-namespace
  - --grpc-web-root-path
  - --helm-set
  - --helm-set-string
  - --kustomize-image
  - --label
  - --operation-timeout
  - --output
  - --parameter
  - --plugin-env
  - --project
  - --resource
  - --retry-limit
  - --revision
  - --selector
  - --server
  - --server-crt
  - --timeout
  - --values
  - -l
  - -o
  - -p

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

# Effects of commands of `kubectl argo rollouts`: `deploy`, `rollback` or `change`.
argo_rollouts_effects:
  abort: change
  create: deploy
  delete: change
  pause: change
  promote: change
  restart: change
  retry: change
  set: deploy
  terminate: change
  undo: rollback

# Effects of commands of `argocd app`: `deploy`, `rollback` or `change`.
argocd_effects:
  actions: change
  create: deploy
  delete: change
  patch: change
  rollback: rollback
  set: deploy
  sync: deploy
  terminate-op: change
  unset: change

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
