# Okteto
programs: [okteto]
keys: [OKTETO_TOKEN]
values:
  name: --name
  namespace: -n --namespace $OKTETO_NAMESPACE
  other: --branch --file --label --repository --scope --sourceUrl --timeout --token --var -b -f -r -s -t
  general: --context --log-level --log-output -c -l
defaults: {namespace: "{namespace}", name: "{name}", platform: other}
commands:
  deploy: {effect: deploy, waits: with --wait -w}
  pipeline deploy: {effect: deploy, waits: unless --wait=false -w=false}
  preview deploy: {effect: deploy, environment: preview, name: "{1}", waits: unless --wait=false -w=false}
  preview destroy: {effect: change, environment: preview, name: "{1}"}
  destroy, pipeline destroy: change
  endpoints, logs, namespace list, pipeline list, preview endpoints, preview list: observe
  context, kubeconfig, validate: none
examples:
  okteto deploy -n prod --name shop: {effect: deploy, namespace: prod, name: shop, waits: false}
  okteto --log-level debug deploy -n prod --wait: {effect: deploy, waits: true}
  okteto pipeline deploy -n prod --wait=false: {effect: deploy, waits: false}
  okteto preview deploy pr-1: {effect: deploy, environment: preview, name: pr-1}
  okteto namespace delete prod: {effect: unknown}
