# Flake8
programs: [flake8]
traits: [linter]
lists:
  idle_arguments: --bug-report
actions:
  py-actions/flake8: {runs: "flake8 {args}"}
examples:
  flake8: {effect: check, check: lint, blocks: true}
action_examples:
  - {uses: py-actions/flake8@v2, effects: {checks: [{of: lint, blocks: true}]}}
