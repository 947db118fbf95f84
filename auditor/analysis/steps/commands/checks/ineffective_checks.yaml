# Options with which a check cannot fail. Keep each list sorted.

# Options with which a test runner runs no tests. Add an option that only lists tests or prints help.
options_without_tests:
  - --co
  - --collect-only
  - --dry-run
  - --fixtures
  - --help
  - --list
  - --list-tests
  - --listTests
  - --no-run
  - --notest
  - --setup-only
  - --setup-plan
  - --version
  - -h
  - -list
