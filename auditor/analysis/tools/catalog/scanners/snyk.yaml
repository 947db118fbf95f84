# Snyk
programs: [snyk]
hook: scanners.scanning.snyk
lists:
  options: --fail-on --file --org --project-name --severity-threshold
actions:
  snyk/actions/*: {hook: scanning.snyk}
  snyk/actions/setup: none
examples:
  snyk test: [{effect: scan, blocks: true}, {effect: check}]
action_examples:
  - uses: snyk/actions/docker@master
    with: {image: "ghcr.io/my-org/shop:v1.4.0", args: --severity-threshold=high}
    effects:
      scans: [{subject: image, finds: vulnerabilities, severities: [HIGH, CRITICAL], fails: true, target: tag}]
      checks: [{of: vulnerabilities, blocks: true}]
  - uses: snyk/actions/node@master
    effects: &files-scanned
      scans: [{subject: filesystem, finds: vulnerabilities, fails: true}]
      checks: [{of: vulnerabilities, blocks: true}]
  - {uses: snyk/actions/setup@master, effects: {}}
  - uses: snyk/actions/iac@master
    effects: {checks: [{of: lint, blocks: true}], scans: [{subject: configuration, finds: misconfigurations, fails: true}]}
  - {uses: snyk/actions/node@master, with: {command: code test}, effects: *files-scanned}
