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

# Options of Helm with a value. If an option is missing here, auditor reads its value as an argument.
helm_options:
  - --ca-file
  - --cert-file
  - --description
  - --history-max
  - --key-file
  - --keyring
  - --kube-apiserver
  - --kube-token
  - --labels
  - --output
  - --password
  - --post-renderer
  - --repo
  - --set
  - --set-file
  - --set-json
  - --set-literal
  - --set-string
  - --timeout
  - --username
  - --values
  - --version
  - -f
  - -l
  - -o
