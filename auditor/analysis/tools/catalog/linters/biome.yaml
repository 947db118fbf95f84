# Biome
programs: [biome]
traits: [linter]
lists:
  rewriting_options of format: --fix --write
  idle_arguments: clean explain init migrate rage start stop
examples:
  biome ci: {effect: check, check: lint, blocks: true}
