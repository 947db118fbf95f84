# Azure Developer CLI
programs: [azd]
key_platform: azure
defaults: {builds_hook: configured_builds.azure_developer}
commands:
  "*": {platform: source, waits: always}
examples:
  azd deploy: {effect: unknown, platform: source, waits: true}
