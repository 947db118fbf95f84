# Salesforce
programs: [sf]
commands:
  project deploy start: {platform: source, waits: unless --async}
examples:
  sf project deploy start: {effect: unknown, platform: source, waits: true}
  sf project deploy start --async: {effect: unknown, waits: false}
