# Words that the clients of clouds and hosting platforms share. Keep each list sorted.

# Options with a value that clients of cloud platforms share. If an option is missing here, auditor reads its value as
# an argument.
options:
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

# Commands of cloud clients that only change files of the job, such as credentials. Add a command that changes nothing
# in the cloud.
local_commands:
  - activate-service-account
  - configure-docker
  - create-cred-config
  - get-credentials
  - get-login-password
  - print-access-token
  - update-kubeconfig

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
