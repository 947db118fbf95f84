# PHPStan
programs: [phpstan]
traits: [linter]
lists:
  ignoring_options: --generate-baseline -b
  idle_arguments: clear-result-cache diagnose
examples:
  phpstan: {effect: check, check: lint, blocks: true}
  phpstan --generate-baseline: {effect: check, check: lint, blocks: false}
