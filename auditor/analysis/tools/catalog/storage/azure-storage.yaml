# Azure Storage
programs: [azcopy, azure-blob, azure-blob-storage, azure-storage, blob-storage]
commands:
  "*": {platform: source, waits: always}
examples:
  azcopy upload ./site: {effect: unknown, platform: source, waits: true}
