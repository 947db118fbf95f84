# kubectl
programs: [kubectl, k3s, kubecolor]
key_platform: kubernetes
hook: kubectl.cluster.kubectl
traits: [changes_services, deploying_options, named_actions]
lists: {applying: apply create env patch replace}
values:
  other: --cascade --container --docker-password --docker-server --docker-username --field-manager --field-selector
    --filename --for --from-env-file --from-file --from-literal --grace-period --image --kustomize --output --overrides
    --patch --patch-file --replicas --request-timeout --restart --revision --selector --since --tail --timeout
    --timeout-seconds --to-revision --type -c -f -k -l -o -p
commands:
  rollout undo: rollback
  rollout pause, rollout restart, rollout resume: change
actions:
  actions-hub/kubectl: {runs: "kubectl {args}"}
  azure/k8s-create-secret: {runs: "kubectl create secret generic {secret-name} --namespace={namespace:default}"}
  azure/k8s-deploy: {hook: deploying.deploy_to_kubernetes}
  azure/k8s-set-context:
    {hook: logging_in.select_cluster, credentials: "{kubeconfig} {k8s-secret} {token}", cluster: "{context|cluster-name}"}
examples:
  kubectl set image deploy/shop shop=acme/shop:1 -n prod: {effect: deploy, namespace: prod, images: "acme/shop:1"}
  kubectl-1.29 get pods: {effect: observe}
action_examples:
  - uses: azure/k8s-set-context@v4
    with: {method: kubeconfig, kubeconfig: "${{ secrets.SHOP_KEY }}"}
    after: [{run: "kubectl set image deploy/shop shop=ghcr.io/my-org/shop:v1.4.0 -n prod"}]
    effects: {logins: [cluster secret], touches: [{verb: deploy, namespace: prod, images: [tag], credential: SHOP_KEY}]}
  - uses: azure/k8s-deploy@v5
    with: {namespace: prod, manifests: k8s/, images: "ghcr.io/my-org/shop:v1.4.0"}
    effects:
      touches: [{verb: deploy, namespace: prod, images: [tag]}, {verb: observe, namespace: prod, waits: deployment}]
  - uses: actions-hub/kubectl@master
    with: {args: "set image deploy/shop shop=ghcr.io/my-org/shop:v1.4.0 -n prod"}
    env: {KUBE_CONFIG: "${{ secrets.KUBE_CONFIG }}"}
    effects: {touches: [{verb: deploy, namespace: prod, images: [tag], credential: KUBE_CONFIG}]}
  - uses: azure/k8s-create-secret@v5
    with: {namespace: prod, secret-name: shop}
    effects: {touches: [{verb: change, namespace: prod}]}
