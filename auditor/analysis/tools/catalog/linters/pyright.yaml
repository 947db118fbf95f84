# Pyright
programs: [pyright]
traits: [linter]
lists:
  idle_arguments: --createstub
examples:
  pyright: {effect: check, check: lint, blocks: true}
