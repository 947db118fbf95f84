# Programs that create a cluster which exists only during the job
programs: [k0s, k3d, kind, microk8s, minikube]
hook: kubectl.kube_contexts.create_cluster
actions:
  absaoss/k3d-action, container-tools/kind-action, jupyterhub/action-k3s-helm: {hook: logging_in.create_cluster}
  chainguard-dev/actions/setup-k3d, chainguard-dev/actions/setup-kind: {hook: logging_in.create_cluster}
  engineerd/setup-kind: {hook: logging_in.create_cluster, disabled_by: skipclustercreation=true}
  helm/kind-action: {hook: logging_in.create_cluster, disabled_by: install_only=true}
  manusa/actions-setup-minikube: {hook: logging_in.create_cluster}
  medyagh/setup-minikube: {hook: logging_in.create_cluster, disabled_by: start=false}
  nolar/setup-k3d-k3s: {hook: logging_in.create_cluster, disabled_by: skip-creation=true}
examples:
  kind create cluster; kubectl delete pod shop: {effect: none}
action_examples:
  - uses: helm/kind-action@v1
    after: &deploy [{run: "kubectl set image deploy/shop shop=ghcr.io/my-org/shop:v1.4.0 -n prod"}]
    effects: {}
  - uses: helm/kind-action@v1
    with: {install_only: true}
    after: *deploy
    effects: {touches: [{verb: deploy, namespace: prod, images: [tag]}]}
  - {uses: engineerd/setup-kind@v0.6.2, after: *deploy, effects: {}}
  - {uses: container-tools/kind-action@v2, after: *deploy, effects: {}}
  - {uses: AbsaOSS/k3d-action@v2, with: {cluster-name: test}, after: *deploy, effects: {}}
  - {uses: jupyterhub/action-k3s-helm@v4, after: *deploy, effects: {}}
  - {uses: medyagh/setup-minikube@latest, after: *deploy, effects: {}}
  - uses: manusa/actions-setup-minikube@v2
    with: {minikube version: v1.36.0, kubernetes version: v1.33.1}
    after: *deploy
    effects: {}
  - {uses: nolar/setup-k3d-k3s@v1, after: *deploy, effects: {}}
  - {uses: chainguard-dev/actions/setup-kind@main, with: {k8s-version: 1.33.x}, after: *deploy, effects: {}}
  - {uses: chainguard-dev/actions/setup-k3d@main, after: *deploy, effects: {}}
  - uses: helm/kind-action@v1
    with: {install_only: "${{ vars.CHOICE }}"}
    after: *deploy
    effects: {touches: [{verb: deploy, namespace: prod, images: [tag]}]}
  - uses: engineerd/setup-kind@v0.6.2
    with: {skipClusterCreation: true}
    after: *deploy
    effects: {touches: [{verb: deploy, namespace: prod, images: [tag]}]}
  - uses: medyagh/setup-minikube@latest
    with: {start: false}
    after: *deploy
    effects: {touches: [{verb: deploy, namespace: prod, images: [tag]}]}
  - uses: nolar/setup-k3d-k3s@v1
    with: {skip-creation: true}
    after: *deploy
    effects: {touches: [{verb: deploy, namespace: prod, images: [tag]}]}
