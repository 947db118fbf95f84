# pytest
programs: [pytest]
traits: [test_runner]
lists:
  ignoring_options: --suppress-tests-failed-exit-code
  idle_arguments: --cache-show --collectonly --markers -V
  option_variables: PYTEST_ADDOPTS
examples:
  pytest: {effect: check, check: tests, blocks: true}
  pytest --suppress-tests-failed-exit-code: {effect: check, check: tests, blocks: false}
