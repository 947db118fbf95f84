# Pulumi
programs: [pulumi]
keys: [PULUMI_ACCESS_TOKEN, PULUMI_TOKEN]
hook: terraform.terraform.record_command
traits: [changes_services, deploying_options]
lists:
  subcommands: about cancel config convert destroy env import install login logout logs new org package plugin policy
    preview refresh schema stack state up update whoami
  subcommands of stack: export graph history init list ls output select tag unselect
commands:
  destroy, import, state, up, update: change
  preview, refresh: observe
examples:
  pulumi up --yes: {effect: change}
  pulumi preview: [{effect: observe}, {effect: check, check: build}]
  pulumi stack rm live: {effect: unknown}
