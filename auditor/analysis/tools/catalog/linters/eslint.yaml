# ESLint
programs: [eslint]
traits: [linter]
lists:
  fixing_options: --fix
  idle_arguments: --env-info --init --inspect-config --print-config -v
examples:
  eslint: {effect: check, check: lint, blocks: true}
