# Karma
programs: [karma]
traits: [test_runner]
lists:
  ignoring_options: --no-fail-on-failing-test-suite
  idle_arguments: init
examples:
  karma start: {effect: check, check: tests, blocks: true}
  karma start --no-fail-on-failing-test-suite: {effect: check, check: tests, blocks: false}
