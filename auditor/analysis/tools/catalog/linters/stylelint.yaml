# Stylelint
programs: [stylelint]
traits: [linter]
lists:
  idle_arguments: --print-config -v
examples:
  stylelint: {effect: check, check: lint, blocks: true}
