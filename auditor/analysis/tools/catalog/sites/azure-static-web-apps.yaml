# Azure Static Web Apps
programs: [swa]
keys: [AZURE_STATIC_WEB_APPS_API_TOKEN, SWA_CLI_DEPLOYMENT_TOKEN]
key_platform: azure
traits: [package_program]
commands:
  "*": {platform: source, waits: always}
examples:
  swa deploy: {effect: unknown, platform: source, waits: true}
