# Azure CLI, and actions for the services of Azure
programs: [az]
keys: [AZURE_CLIENT_SECRET, PUBLISH_PROFILE]
key_platform: azure
hook: clouds.client.record_command
traits: [deploying_options, general_client, named_actions, remote_commands, verbs]
values: {image: -i}
lists:
  applying: create update
  code: --command --scripts
  image_services: container containerapp functionapp spring webapp
  nouns: account config
commands:
  "* wait, * * wait, * * * wait": {when: with --created --updated, effect: observe, waits: always}
  acr build: {hook: clouds.azure.record_build}
  container: {platform: containers, waits: unless --no-wait}
  container create:
    {effect: deploy, platform: containers, waits: unless --no-wait, deployment_hook: clouds.client.add_file_images}
  containerapp: {platform: containers, waits: unless --no-wait, builds: with --source}
  containerapp job: {platform: task, builds: with --source}
  containerapp up: {effect: deploy, platform: source, waits: always, builds: with --source}
  deployment: {platform: other, waits: unless --no-wait}
  functionapp: {platform: source, waits: always}
  functionapp config, webapp config: {platform: containers, waits: never}
  spring: {platform: source, waits: unless --no-wait}
  vm run-command invoke, vmss run-command invoke: {hook: clouds.azure.record_script}
  webapp: {platform: source, waits: unless --async}
  webapp up: {effect: deploy, platform: source, waits: always}
actions:
  azure/aci-deploy: {platform: containers, waits: always}
  azure/spring-apps-deploy, azure/spring-cloud-deploy: {platform: source, waits: always}
examples:
  az containerapp update -g live -n shop -i acme/shop:1: {effect: deploy, cluster: live, images: "acme/shop:1", waits: true}
  az containerapp up -n shop --source .: {effect: deploy, builds: true}
  az webapp config appsettings set -n shop --settings A=1: {effect: change}
  az deployment group wait -g live -n shop --created: {effect: observe, waits: true}
  az acr build -r acme -t shop:1 .: [{effect: build, images: "acme.azurecr.io/shop:1", pushes: true}, {effect: check}]
