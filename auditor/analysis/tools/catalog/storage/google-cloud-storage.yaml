# Names of actions for Google Cloud Storage
programs: [cloud-storage, gcs]
commands:
  "*": {platform: source, waits: always}
examples:
  cloud-storage upload ./site: {effect: unknown, platform: source, waits: true}
