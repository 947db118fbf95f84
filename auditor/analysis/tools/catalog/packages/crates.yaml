# crates.io
actions:
  katyo/publish-crates: upload
action_examples:
  - {uses: katyo/publish-crates@v2, effects: {uploads: [{what: package}]}}
