# Helm
programs: [helm, helm3]
key_platform: kubernetes
hook: helm.helm.record_command
traits: [changes_services, deploying_options, named_actions]
lists:
  applying: install template upgrade
  subcommands: chart cm-push completion create del delete dep dependencies dependency diff docs env fetch gcs get history
    init inspect install kubeconform kubeval lint list ls nexus-push package plugin pull push registry repo rollback s3
    schema search secrets show status template test uninstall unittest upgrade verify
  subcommands of secrets: clean dec decrypt dep dependency dir edit enc encrypt kubeval lint template unittest view
values:
  other: --burst-limit --ca-file --cert-file --content-cache --description --history-max --key-file --keyring
    --kube-apiserver --kube-as-group --kube-as-user --kube-ca-file --kube-tls-server-name --kube-token --labels --output
    --password --post-renderer --post-renderer-args --qps --registry-config --repo --repository-cache
    --repository-config --set --set-file --set-json --set-literal --set-string --timeout --username --values --version
    -f -l -o
commands:
  install, upgrade: deploy
  rollback: rollback
  del, delete, un, uninstall: change
  diff, get, hist, history, list, ls, status, test: observe
actions:
  deliverybot/helm: {hook: deploying.install_chart}
  helm/chart-releaser-action: {hook: releasing.release_charts, disabled_by: install_only=*}
  stefanprodan/helm-gh-pages: upload_chart
  appany/helm-oci-chart-releaser: {effect: upload_chart, name: "{registry}"}
examples:
  helm upgrade --install shop ./chart -n prod: {effect: deploy, namespace: prod, name: shop}
  helm repo update: {effect: none}
  helm spray ./chart: {effect: unknown}
action_examples:
  - uses: deliverybot/helm@v1
    with: {release: shop, namespace: prod, chart: ./chart, value-files: '["a.yaml", "b.yaml"]'}
    effects: {touches: [{verb: deploy, namespace: prod, waits: release}], releases: [{written: ./chart}]}
  - {uses: helm/chart-releaser-action@v1, effects: {uploads: [{what: chart}], tag_creations: [{what: release}]}}
  - uses: stefanprodan/helm-gh-pages@v1.7.0
    with: {token: "${{ secrets.SHOP_KEY }}", linting: "off"}
    effects: {uploads: [{what: chart}]}
  - uses: appany/helm-oci-chart-releaser@v0.5.0
    with:
      name: shop
      repository: my-org
      tag: 1.4.0
      registry: ghcr.io
      registry_username: ci
      registry_password: "${{ secrets.SHOP_KEY }}"
    effects: {uploads: [{what: chart}]}
  - {uses: helm/chart-releaser-action@v1, with: {install_only: true}, effects: {}}
