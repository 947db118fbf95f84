# Ruff
programs: [ruff]
traits: [linter]
lists:
  options: --color --config
  fixing_options: --fix --fix-only
  ignoring_options: --add-noqa --fix-only -e
  overriding_options: --diff --exit-non-zero-on-fix
  checking_options of format: --check --diff --exit-non-zero-on-format
  idle_arguments: --show-files --show-settings -V analyze clean config linter rule server
actions:
  astral-sh/ruff-action, chartboost/ruff-action: {runs: "ruff {args:check}"}
examples:
  ruff check: {effect: check, check: lint, blocks: true}
  ruff check --add-noqa: {effect: check, check: lint, blocks: false}
action_examples:
  - {uses: astral-sh/ruff-action@v3, effects: {checks: [{of: lint, blocks: true}]}}
  - {uses: chartboost/ruff-action@v1, effects: {checks: [{of: lint, blocks: true}]}}
  - {uses: astral-sh/ruff-action@v3, with: {args: check --exit-zero}, effects: {checks: [{of: lint, blocks: false}]}}
  - {uses: astral-sh/ruff-action@v3, with: {args: --version}, effects: {}}
