# ShellCheck
programs: [shellcheck]
traits: [linter]
lists:
  idle_arguments: --list-optional -V
actions:
  ludeeus/action-shellcheck: {runs: shellcheck}
examples:
  shellcheck: {effect: check, check: lint, blocks: true}
action_examples:
  - {uses: ludeeus/action-shellcheck@2.0.0, effects: {checks: [{of: lint, blocks: true}]}}
