# Super-Linter
actions:
  github/super-linter, github/super-linter/slim, super-linter/super-linter, super-linter/super-linter/slim:
    {hook: scanning.run_super_linter, ignores_failures: $DISABLE_ERRORS=true}
action_examples:
  - uses: super-linter/super-linter@v8
    effects: &super-linted {checks: [{of: lint, blocks: true}, {of: secrets, blocks: true}]}
  - {uses: github/super-linter@v7, effects: *super-linted}
  - {uses: super-linter/super-linter/slim@v8, effects: *super-linted}
  - {uses: github/super-linter/slim@v7, effects: *super-linted}
  - uses: super-linter/super-linter@v8
    env: {DISABLE_ERRORS: true}
    effects: {checks: [{of: lint, blocks: false}, {of: secrets, blocks: false}]}
  - {uses: super-linter/super-linter@v8, env: {VALIDATE_YAML: true}, effects: {checks: [{of: lint, blocks: true}]}}
  - {uses: super-linter/super-linter@v8, env: {VALIDATE_GITLEAKS: false}, effects: {checks: [{of: lint, blocks: true}]}}
  - {uses: super-linter/super-linter@v8, env: {DISABLE_ERRORS: false}, effects: *super-linted}
