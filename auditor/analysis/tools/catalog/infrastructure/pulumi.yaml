# Pulumi
programs: [pulumi]
keys: [PULUMI_ACCESS_TOKEN, PULUMI_TOKEN]
hook: terraform.terraform.record_command
traits: [changes_services, deploying_options]
lists:
  subcommands: about cancel config convert destroy env import install login logout logs new org package plugin policy
    preview refresh schema stack state up update whoami
  subcommands of stack: export graph history init list ls output select tag unselect
  options: --config --cwd --target -C -c -t
commands:
  destroy, import, state, up, update: change
  preview, refresh: observe
actions:
  pulumi/actions: {hook: deploying.run_pulumi}
  pulumi/auth-actions: {hook: logging_in.log_in_to_pulumi}
examples:
  pulumi up --yes: {effect: change}
  pulumi preview: [{effect: observe}, {effect: check, check: build}]
  pulumi stack rm live: {effect: unknown}
action_examples:
  - uses: pulumi/actions@v6
    with: {command: up, stack-name: my-org/prod}
    effects: {touches: [{verb: change, environment: prod}]}
  - {uses: pulumi/actions@v6, effects: {}}
  - {uses: pulumi/auth-actions@v1, with: {organization: my-org}, effects: {logins: [pulumi identity]}}
