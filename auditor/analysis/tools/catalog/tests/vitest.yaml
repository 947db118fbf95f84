# Vitest
programs: [vitest]
traits: [test_runner]
lists:
  idle_arguments: -v init list
examples:
  vitest: {effect: check, check: tests, blocks: true}
