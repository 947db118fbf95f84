# Jest
programs: [jest]
traits: [test_runner]
lists:
  idle_arguments: --clearCache --init --showConfig -v
examples:
  jest: {effect: check, check: tests, blocks: true}
