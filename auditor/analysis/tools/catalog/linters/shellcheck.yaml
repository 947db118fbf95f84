# ShellCheck
programs: [shellcheck]
traits: [linter]
lists:
  idle_arguments: --list-optional -V
examples:
  shellcheck: {effect: check, check: lint, blocks: true}
