# Psalm
programs: [psalm]
traits: [linter]
lists:
  ignoring_options: --set-baseline
  idle_arguments: --clear-cache --init
examples:
  psalm: {effect: check, check: lint, blocks: true}
  psalm --set-baseline: {effect: check, check: lint, blocks: false}
