# Azure Functions Core Tools
programs: [func]
key_platform: azure
commands:
  azure functionapp publish: {effect: likely_deploy, platform: source, waits: always}
examples:
  func azure functionapp publish: {effect: likely_deploy, platform: source, waits: true}
