# yamllint
programs: [yamllint]
traits: [linter]
lists:
  idle_arguments: --list-files -v
examples:
  yamllint: {effect: check, check: lint, blocks: true}
