# Black
programs: [black]
traits: [linter]
lists:
  checking_options: --check
examples:
  black --check .: {effect: check, check: lint, blocks: true}
