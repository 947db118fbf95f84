# PHP_CodeSniffer
programs: [phpcs]
traits: [linter]
lists:
  ignoring_options: ignore_errors_on_exit=1 ignore_errors_on_exit=true
  idle_arguments: --config-set --config-show -e -i
examples:
  phpcs: {effect: check, check: lint, blocks: true}
