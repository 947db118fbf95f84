# mypy
programs: [mypy]
traits: [linter]
lists:
  idle_arguments: -V
examples:
  mypy: {effect: check, check: lint, blocks: true}
