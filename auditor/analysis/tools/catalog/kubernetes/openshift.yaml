# OpenShift
programs: [oc]
key_platform: kubernetes
hook: kubectl.cluster.kubectl
traits: [deploying_options, named_actions]
lists: {applying: apply create env patch replace}
examples:
  oc delete pod shop -n prod: {effect: change, namespace: prod}
