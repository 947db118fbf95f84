# R
actions:
  r-lib/actions/check-r-package: {effect: check, check: tests}
action_examples:
  - {uses: r-lib/actions/check-r-package@v2, effects: {checks: [{of: tests, blocks: true}]}}
