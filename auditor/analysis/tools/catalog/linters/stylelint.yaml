# Stylelint
programs: [stylelint]
traits: [linter]
lists:
  fixing_options: --fix
  idle_arguments: --print-config -v
examples:
  stylelint: {effect: check, check: lint, blocks: true}
