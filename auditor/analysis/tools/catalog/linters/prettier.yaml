# Prettier
programs: [prettier]
traits: [linter]
lists:
  checking_options: --check --list-different -c -l
  rewriting_options: --write -w
  idle_arguments: -v
examples:
  prettier --check .: {effect: check, check: lint, blocks: true}
