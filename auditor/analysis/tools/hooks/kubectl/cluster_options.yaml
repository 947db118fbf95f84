# Options that several programs for Kubernetes clusters share. Keep each list sorted.

# Options with a value that kubectl and Helm share.
# If an option is missing here, auditor reads its value as an argument.
connection_options:
  - --as
  - --cluster
  - --context
  - --kube-context
  - --kubeconfig
  - --namespace
  - --server
  - --token
  - --user
  - -n
  - -s
