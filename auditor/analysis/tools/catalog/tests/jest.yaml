# Jest
programs: [jest]
traits: [test_runner]
lists:
  idle_arguments: --clearCache --init --showConfig -v
actions:
  artiomtr/jest-coverage-report-action: {effect: check, check: tests}
examples:
  jest: {effect: check, check: tests, blocks: true}
action_examples:
  - {uses: ArtiomTr/jest-coverage-report-action@v2, effects: {checks: [{of: tests, blocks: true}]}}
