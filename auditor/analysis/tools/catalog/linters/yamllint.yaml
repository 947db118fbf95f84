# yamllint
programs: [yamllint]
traits: [linter]
lists:
  idle_arguments: --list-files -v
actions:
  ibiqlik/action-yamllint: {runs: yamllint}
examples:
  yamllint: {effect: check, check: lint, blocks: true}
action_examples:
  - {uses: ibiqlik/action-yamllint@v3, effects: {checks: [{of: lint, blocks: true}]}}
