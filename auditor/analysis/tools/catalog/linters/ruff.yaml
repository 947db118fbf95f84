# Ruff
programs: [ruff]
traits: [linter]
lists:
  ignoring_options: --add-noqa --fix-only -e
  overriding_options: --diff --exit-non-zero-on-fix
  checking_options of format: --check --diff --exit-non-zero-on-format
  idle_arguments: --show-files --show-settings -V analyze clean config linter rule server
examples:
  ruff check: {effect: check, check: lint, blocks: true}
  ruff check --add-noqa: {effect: check, check: lint, blocks: false}
