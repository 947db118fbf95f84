# Black
programs: [black]
traits: [linter]
lists:
  checking_options: --check
  listing_options: --diff
actions:
  psf/black: {runs: "black {options|black_args:--check}"}
examples:
  black --check .: {effect: check, check: lint, blocks: true}
action_examples:
  - {uses: psf/black@stable, effects: {checks: [{of: lint, blocks: true}]}}
  - {uses: psf/black@stable, with: {options: --diff}, effects: {checks: [{of: lint, blocks: false}]}}
  - {uses: psf/black@stable, with: {options: --verbose}, effects: {}}
