# Mocha
programs: [mocha]
traits: [test_runner]
lists:
  idle_arguments: --list-interfaces --list-reporters -V init
examples:
  mocha: {effect: check, check: tests, blocks: true}
