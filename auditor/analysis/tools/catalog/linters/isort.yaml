# isort
programs: [isort]
traits: [linter]
lists:
  checking_options: --check --check-only -c
  listing_options: --diff
examples:
  isort --check .: {effect: check, check: lint, blocks: true}
