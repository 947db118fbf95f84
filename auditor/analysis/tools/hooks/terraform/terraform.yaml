# Commands of Terraform and similar tools. Keep each list sorted.

# Effects of commands of Terraform, OpenTofu, Terragrunt and Pulumi: `change` or `observe`. Other commands have none.
terraform_effects:
  apply: change
  destroy: change
  import: change
  plan: observe
  preview: observe
  refresh: observe
  state: change
  taint: change
  up: change
  update: change
