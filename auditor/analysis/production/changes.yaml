# Changes without a named target. Keep each list sorted.

# Tools whose changes count as a deployment. Other tools (buckets, test databases) need a name or an environment.
general_tools:
  - ansible
  - argo-rollouts
  - argocd
  - cf
  - docker
  - flux
  - helm
  - helmfile
  - kamal
  - kubectl
  - pulumi
  - rsync
  - scp
  - sftp
  - ssh
  - terraform
  - wrangler d1
  - wrangler delete
  - wrangler pages
  - wrangler secret
  - wrangler triggers

# Commands of cloud clients that count as a deployment: they run commands on servers, replace servers, or publish the
# files of a site.
deploying_commands:
  - create-invalidation
  - run-command
  - send-command
  - ssh
  - start-instance-refresh
  - update-container
