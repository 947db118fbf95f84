# Biome
programs: [biome]
traits: [linter]
lists:
  fixing_options: --fix --write
  rewriting_options of format: --fix --write
  idle_arguments: clean explain init migrate rage start stop
examples:
  biome ci: {effect: check, check: lint, blocks: true}
