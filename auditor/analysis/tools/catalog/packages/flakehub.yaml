# FlakeHub
actions:
  determinatesystems/flakehub-push: upload
action_examples:
  - {uses: DeterminateSystems/flakehub-push@v6, effects: {uploads: [{what: package}]}}
