# TFLint
programs: [tflint]
traits: [linter]
lists:
  ignoring_options: --force
  idle_arguments: --init --langserver -v
examples:
  tflint: {effect: check, check: lint, blocks: true}
  tflint --force: {effect: check, check: lint, blocks: false}
