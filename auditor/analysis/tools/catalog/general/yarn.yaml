# Yarn
actions:
  borales/actions-yarn: {runs: "yarn {cmd}"}
action_examples:
  - {uses: borales/actions-yarn@v4, with: {cmd: lint}, effects: {checks: [{of: lint, blocks: true}]}}
