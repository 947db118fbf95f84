# Terraform
programs: [terraform, terragrunt, tofu]
keys: [CLI_CONFIG_CREDENTIALS_TOKEN, TFE_TOKEN]
hook: terraform.terraform.record_command
traits: [changes_services, deploying_options, named_actions]
lists:
  applying: apply plan
  checking_options of fmt: -check
  subcommands: apply console dag destroy find fmt force-unlock get graph graph-dependencies hcl hclfmt hclvalidate import
    info init list login logout metadata modules output output-module-groups plan providers refresh render render-json
    show state taint test validate validate-all validate-inputs workspace
  options: --stack -chdir -s -var -var-file
commands:
  apply, destroy, import, state, taint: change
  plan, refresh, state list, state pull, state show: observe
actions:
  dflook/terraform-apply, dflook/terraform-destroy, dflook/tofu-apply, dflook/tofu-destroy:
    {hook: deploying.run_terraform, effect: change}
  dflook/terraform-plan, dflook/tofu-plan: {hook: deploying.run_terraform, effect: observe}
examples:
  terraform -chdir=live apply: {effect: change}
  tofu state list: {effect: observe, tool: terraform}
  terragrunt run-all apply: {effect: change, tool: terraform}
action_examples:
  - uses: dflook/terraform-apply@v2
    with: {path: infra, auto_approve: true}
    effects: {touches: [{verb: change, namespace: null}]}
  - {uses: dflook/terraform-destroy@v2, with: {path: infra}, effects: {touches: [{verb: change, namespace: null}]}}
  - uses: dflook/terraform-plan@v2
    with: {path: infra}
    effects: {touches: [{verb: observe}], checks: [{of: build, blocks: true}]}
  - uses: dflook/tofu-apply@v2
    with: {path: infra, auto_approve: true}
    effects: {touches: [{verb: change, namespace: null}]}
  - {uses: dflook/tofu-destroy@v2, with: {path: infra}, effects: {touches: [{verb: change, namespace: null}]}}
  - uses: dflook/tofu-plan@v2
    with: {path: infra}
    effects: {touches: [{verb: observe}], checks: [{of: build, blocks: true}]}
