# Oxfmt
programs: [oxfmt]
traits: [linter]
lists:
  checking_options: --check --list-different
examples:
  oxfmt --check: {effect: check, check: lint, blocks: true}
