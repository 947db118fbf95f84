# Terraform
programs: [terraform, terragrunt, tofu]
keys: [CLI_CONFIG_CREDENTIALS_TOKEN, TFE_TOKEN]
hook: terraform.terraform.record_command
traits: [changes_services, deploying_options, named_actions]
lists:
  applying: apply plan
  subcommands: apply console dag destroy find fmt force-unlock get graph graph-dependencies hcl hclfmt hclvalidate import
    info init list login logout metadata modules output output-module-groups plan providers refresh render render-json
    show state taint test validate validate-all validate-inputs workspace
commands:
  apply, destroy, import, state, taint: change
  plan, refresh, state list, state pull, state show: observe
examples:
  terraform -chdir=live apply: {effect: change}
  tofu state list: {effect: observe, tool: terraform}
  terragrunt run-all apply: {effect: change, tool: terraform}
