# Azure Pipelines
actions:
  azure/pipelines: {waits: never}
