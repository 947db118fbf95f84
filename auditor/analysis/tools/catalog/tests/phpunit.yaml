# PHPUnit
programs: [phpunit]
traits: [test_runner]
lists:
  idle_arguments: --list-groups --list-suites --migrate-configuration
examples:
  phpunit: {effect: check, check: tests, blocks: true}
