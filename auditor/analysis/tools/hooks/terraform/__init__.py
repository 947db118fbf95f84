"""Record what Terraform, OpenTofu, Terragrunt and Pulumi change, and with which images."""
