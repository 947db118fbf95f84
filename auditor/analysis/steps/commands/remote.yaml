# Commands of programs that change infrastructure. Keep each list sorted.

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

# Options with a value that clients of cloud platforms share. If an option is missing here, auditor reads its value as
# an argument.
cloud_options:
  - --app
  - --cluster
  - --exclude
  - --format
  - --include
  - --name
  - --output
  - --profile
  - --project
  - --region
  - --resource-group
  - --service
  - --zone
  - -a
  - -g
  - -n

# Clients of hosting platforms, whose command `deploy` is a deployment. Add the client of such a platform.
hosting_clients:
  - cdk
  - eb
  - firebase
  - fly
  - flyctl
  - heroku
  - netlify
  - sam
  - serverless
  - sls
  - vercel

# Services of clouds that run source code or archives. Reports name the service together with the client.
source_services:
  - aws lambda
  - gcloud app
  - gcloud functions

# Commands of cloud clients that only change files of the job, such as credentials. Add a command that changes nothing
# in the cloud.
local_cloud_commands:
  - activate-service-account
  - configure-docker
  - create-cred-config
  - get-credentials
  - get-login-password
  - print-access-token
  - update-kubeconfig

# Services of clouds that run container images. A command that sets their image is a deployment, whatever its verb is.
image_services:
  - aws lambda
  - az container
  - az containerapp
  - az functionapp
  - az spring
  - az webapp
  - gcloud run

# Options of cloud clients that set a container image.
image_options:
  - --container-image
  - --container-image-name
  - --deployment-container-image-name
  - --docker-custom-image-name
  - --docker-image
  - --image
  - --image-uri
  - --image-url
  - -i

# Options of Vercel with a value. If an option is missing here, auditor reads its value as an argument.
vercel_options:
  - --build-env
  - --cwd
  - --env
  - --local-config
  - --meta
  - --name
  - --regions
  - --scope
  - --target
  - --token
  - -A
  - -S
  - -b
  - -e
  - -m
  - -n
  - -t

# Options of Wrangler with a value. If an option is missing here, auditor reads its value as an argument.
wrangler_options:
  - --branch
  - --commit-hash
  - --commit-message
  - --config
  - --cwd
  - --env
  - --env-file
  - --message
  - --name
  - --project-name
  - --tag
  - --var
  - -c
  - -e
  - -m

# Effects of commands of Wrangler. `upload` creates a version that receives no traffic. For commands that are missing
# here, the verb decides, as for other cloud clients.
wrangler_effects:
  check: ""
  d1 execute: change
  d1 export: ""
  d1 insights: ""
  d1 migrations apply: change
  d1 migrations create: ""
  d1 time-travel restore: change
  delete: change
  deploy: deploy
  dev: ""
  pages deploy: deploy
  pages deployment create: deploy
  pages dev: ""
  pages download: ""
  pages functions: ""
  pages project validate: ""
  pages publish: deploy
  pages secret bulk: change
  pages secret delete: change
  pages secret put: change
  publish: deploy
  rollback: rollback
  secret bulk: change
  secret delete: change
  secret put: change
  triggers deploy: change
  types: ""
  versions deploy: deploy
  versions secret bulk: upload
  versions secret delete: upload
  versions secret put: upload
  versions upload: upload
  versions view: ""

# Commands of Kamal that use the servers. Others, such as `build push`, do not.
kamal_effects:
  accessory: change
  accessory details: observe
  accessory logs: observe
  app: change
  app boot: deploy
  app containers: observe
  app details: observe
  app logs: observe
  app version: observe
  audit: observe
  deploy: deploy
  details: observe
  env: change
  lock: observe
  proxy: change
  prune: change
  redeploy: deploy
  remove: change
  rollback: rollback
  server: change
  setup: deploy
