# CTest
programs: [ctest]
traits: [test_runner]
lists:
  idle_arguments: --print-labels --show-only -N
examples:
  ctest: {effect: check, check: tests, blocks: true}
