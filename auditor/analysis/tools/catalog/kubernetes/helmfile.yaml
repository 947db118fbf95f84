# Helmfile
programs: [helmfile]
key_platform: kubernetes
hook: kubectl.cluster.helmfile
traits: [changes_services, deploying_options, named_actions]
lists:
  applying: apply sync template
  subcommands: apply build cache deps destroy diff fetch init lint list print-env repos show-dag status sync template test
    write-values
  options: --args --environment --file --selector --state-values-set -e
commands:
  apply, sync: deploy
  delete, destroy: change
  diff, status: observe
actions:
  helmfile/helmfile-action:
    {runs: "helmfile {helmfile-args}", env: {KUBECONFIG: helmfile-kubeconfig-context}, folder: helmfile-workdirectory}
examples:
  helmfile -e production apply: {effect: deploy}
action_examples:
  - uses: helmfile/helmfile-action@v2
    with: {helmfile-args: apply -e production}
    effects: {touches: [{verb: deploy, environment: production, images: [unknown], waits: unknown}]}
  - uses: helmfile/helmfile-action@v2
    with: {helmfile-args: apply -e production, helmfile-kubeconfig-context: "${{ secrets.SHOP_KEY }}"}
    effects: {touches: [{verb: deploy, environment: production, credential: SHOP_KEY, images: [unknown], waits: unknown}]}
