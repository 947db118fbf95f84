# actionlint
programs: [actionlint]
traits: [linter]
lists:
  idle_arguments: -init-config
examples:
  actionlint: {effect: check, check: lint, blocks: true}
