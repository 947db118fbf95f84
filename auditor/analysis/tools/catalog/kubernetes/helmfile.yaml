# Helmfile
programs: [helmfile]
key_platform: kubernetes
hook: kubectl.cluster.helmfile
traits: [changes_services, deploying_options, named_actions]
lists:
  applying: apply sync template
  subcommands: apply build cache deps destroy diff fetch init lint list print-env repos show-dag status sync template test
    write-values
examples:
  helmfile -e production apply: {effect: deploy}
