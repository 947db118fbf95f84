# Nox
programs: [nox]
traits: [test_runner]
lists:
  idle_arguments: --install-only --list-sessions -l
examples:
  nox: {effect: check, check: tests, blocks: true}
