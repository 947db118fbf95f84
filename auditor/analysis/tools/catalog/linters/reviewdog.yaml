# reviewdog
programs: [reviewdog]
traits: [linter]
lists:
  ignoring_options: -fail-level=none
  required_options: -fail-level -fail-on-error
examples:
  reviewdog -fail-level=error: {effect: check, check: lint, blocks: true}
