# Commands of programs that change infrastructure. Keep each list sorted.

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
