# Dependency review of GitHub
actions:
  actions/dependency-review-action: {hook: scanning.review_dependencies}
action_examples:
  - uses: actions/dependency-review-action@v4
    when: pull_request
    with: {fail-on-severity: high}
    effects:
      scans: [{subject: filesystem, finds: vulnerabilities, severities: [HIGH, CRITICAL], fails: true}]
      checks: [{of: vulnerabilities, blocks: true}]
  - uses: actions/dependency-review-action@v4
    when: pull_request
    with: {warn-only: true}
    effects: &files-reported
      scans: [{subject: filesystem, finds: vulnerabilities, fails: false}]
      checks: [{of: vulnerabilities, blocks: false}]
  - uses: actions/dependency-review-action@v4
    with: {config-file: ./review.yml}
    files: {review.yml: "warn_only: true"}
    effects: *files-reported
  - uses: actions/dependency-review-action@v4
    with: {config-file: ./review.yml, warn-only: false}
    files: {review.yml: "warn-only: true"}
    effects:
      scans: [{subject: filesystem, finds: vulnerabilities, fails: true}]
      checks: [{of: vulnerabilities, blocks: true}]
  - uses: actions/dependency-review-action@v4
    with: {config-file: my-org/rules/review.yml@main}
    effects: {scans: null, checks: null}
