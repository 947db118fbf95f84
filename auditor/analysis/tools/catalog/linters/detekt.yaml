# detekt
programs: [detekt]
traits: [linter]
lists:
  ignoring_options: --fail-on-severity=never
  idle_arguments: --generate-config
examples:
  detekt: {effect: check, check: lint, blocks: true}
  detekt --fail-on-severity=never: {effect: check, check: lint, blocks: false}
