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
examples:
  helm upgrade --install shop ./chart -n prod: {effect: deploy, namespace: prod, name: shop}
  helm repo update: {effect: none}
  helm spray ./chart: {effect: unknown}
