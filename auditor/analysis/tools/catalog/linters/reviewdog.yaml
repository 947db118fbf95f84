# reviewdog
programs: [reviewdog]
traits: [linter]
lists:
  ignoring_options: -fail-level=none
  required_options: -fail-level -fail-on-error
actions:
  reviewdog/*: {runs: &command "reviewdog -fail-on-error={fail_on_error} -fail-level={fail_level} {reviewdog_flags}"}
  reviewdog/action-detect-secrets, reviewdog/action-gitleaks: {hook: scanning.find_secrets, runs: *command}
  reviewdog/action-depup, reviewdog/action-setup: none
examples:
  reviewdog -fail-level=error: {effect: check, check: lint, blocks: true}
action_examples:
  - {uses: reviewdog/action-eslint@v1, with: {fail_level: error}, effects: {checks: [{of: lint, blocks: true}]}}
  - {uses: reviewdog/action-eslint@v1, effects: {checks: [{of: lint, blocks: false}]}}
  - uses: reviewdog/action-eslint@v1
    with: {fail_level: none, fail_on_error: false}
    effects: {checks: [{of: lint, blocks: false}]}
  - {uses: reviewdog/action-rubocop@v2, with: {fail_on_error: true}, effects: {checks: [{of: lint, blocks: true}]}}
  - uses: reviewdog/action-rubocop@v2
    with: {reviewdog_flags: -fail-level=any}
    effects: {checks: [{of: lint, blocks: true}]}
  - {uses: reviewdog/action-setup@v1, effects: {}}
  - {uses: reviewdog/action-gitleaks@v1, with: {fail_level: any}, effects: {checks: [{of: secrets, blocks: true}]}}
  - {uses: reviewdog/action-detect-secrets@v0, effects: {checks: [{of: secrets, blocks: false}]}}
