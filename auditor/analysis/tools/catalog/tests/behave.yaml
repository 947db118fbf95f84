# behave
programs: [behave]
traits: [test_runner]
lists:
  idle_arguments: --steps-catalog -d
examples:
  behave: {effect: check, check: tests, blocks: true}
