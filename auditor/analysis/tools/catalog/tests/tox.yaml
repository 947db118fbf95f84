# tox
programs: [tox]
traits: [test_runner]
lists:
  idle_arguments: --listenvs --listenvs-all --showconfig -a -l config list
examples:
  tox: {effect: check, check: tests, blocks: true}
