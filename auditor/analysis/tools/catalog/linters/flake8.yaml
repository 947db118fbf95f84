# Flake8
programs: [flake8]
traits: [linter]
lists:
  idle_arguments: --bug-report
examples:
  flake8: {effect: check, check: lint, blocks: true}
