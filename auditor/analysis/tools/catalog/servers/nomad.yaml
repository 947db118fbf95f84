# HashiCorp Nomad
programs: [nomad]
keys: [NOMAD_TOKEN]
hook: clouds.client.record_command
traits: [deploying_options, named_actions, verbs, writes_deploy]
lists: {applying: run}
defaults: {platform: other, waits: unless -detach --detach}
examples:
  nomad job run shop.hcl: {effect: deploy, waits: true}
  nomad job run -detach shop.hcl: {effect: deploy, waits: false}
