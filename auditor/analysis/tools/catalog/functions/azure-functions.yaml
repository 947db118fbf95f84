# Azure Functions Core Tools
programs: [func]
commands:
  azure functionapp publish: {effect: likely_deploy, platform: source, waits: always}
examples:
  func azure functionapp publish: {effect: likely_deploy, platform: source, waits: true}
