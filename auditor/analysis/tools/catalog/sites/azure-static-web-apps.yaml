# Azure Static Web Apps
programs: [swa]
traits: [package_program]
commands:
  "*": {platform: source, waits: always}
examples:
  swa deploy: {effect: unknown, platform: source, waits: true}
