# Staticcheck
programs: [staticcheck]
traits: [linter]
lists:
  ignoring_options: -f=binary -f=sarif
  idle_arguments: -explain -list-checks
examples:
  staticcheck: {effect: check, check: lint, blocks: true}
  staticcheck -f=binary: {effect: check, check: lint, blocks: false}
