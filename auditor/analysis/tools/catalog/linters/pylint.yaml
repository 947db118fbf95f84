# Pylint
programs: [pylint]
traits: [linter]
lists:
  ignoring_options: --fail-under=0
  overriding_options: --fail-on
  idle_arguments: --generate-rcfile --generate-toml-config --list-msgs
examples:
  pylint: {effect: check, check: lint, blocks: true}
  pylint --fail-under=0: {effect: check, check: lint, blocks: false}
