# OpenShift
programs: [oc]
key_platform: kubernetes
hook: kubectl.cluster.kubectl
traits: [deploying_options, named_actions]
lists: {applying: apply create env patch replace}
actions:
  redhat-actions/oc-login:
    {hook: logging_in.select_cluster, credentials: "{openshift_token} {openshift_password}", namespace: "{namespace}"}
  bcgov/action-builder-ghcr: {hook: building.build_for_openshift, renamed: {build_args: build-args, tag: tags}}
  bcgov/action-deployer-openshift: {hook: deploying.deploy_to_openshift}
  bcgov/action-oc-runner: {hook: deploying.run_oc}
examples:
  oc delete pod shop -n prod: {effect: change, namespace: prod}
action_examples:
  - uses: bcgov/action-builder-ghcr@v4
    with: {package: api, tags: v1.4.0}
    effects:
      builds: [{image: ghcr.io/my-org/api, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/api, tag: v1.4.0, by: build}]
      checks: [{of: build, blocks: true}]
  - uses: redhat-actions/oc-login@v1
    with: {openshift_server_url: "https://api.example.com", openshift_token: "${{ secrets.SHOP_KEY }}", namespace: prod}
    after: [{run: "oc set image deploy/shop shop=ghcr.io/my-org/shop:v1.4.0"}]
    effects: {logins: [cluster secret], touches: [{verb: deploy, namespace: prod, images: [tag], credential: SHOP_KEY}]}
  - uses: bcgov/action-deployer-openshift@v4
    with: {file: deploy.yml, oc_namespace: prod, oc_server: "https://api.example.com", oc_token: "${{ secrets.SHOP_KEY }}"}
    files: {deploy.yml: "kind: Template\nobjects: [{kind: Deployment}]\n"}
    effects: {touches: [{verb: deploy, namespace: prod, credential: SHOP_KEY, waits: deployment}]}
  - uses: bcgov/action-oc-runner@v1
    with:
      oc_namespace: prod
      oc_server: "https://api.example.com"
      oc_token: "${{ secrets.SHOP_KEY }}"
      commands: "oc set image deploy/shop shop=ghcr.io/my-org/shop:v1.4.0"
    effects: {touches: [{verb: deploy, namespace: prod, images: [tag], credential: SHOP_KEY}]}
