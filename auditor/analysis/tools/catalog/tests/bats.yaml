# Bats
programs: [bats]
traits: [test_runner]
lists:
  idle_arguments: --count -c -v
examples:
  bats: {effect: check, check: tests, blocks: true}
