# Hadolint
programs: [hadolint]
hook: scanners.scanning.record_other_scan
defaults: {finds: misconfigurations}
lists:
  ignoring_options: --format=codacy --format=codeclimate -f=codacy -f=codeclimate
  ignoring_variables: HADOLINT_FORMAT=codacy HADOLINT_FORMAT=codeclimate HADOLINT_NOFAIL
  ignoring_settings: .hadolint.yaml:no-fail .hadolint.yml:no-fail
  idle_arguments: -v
actions:
  hadolint/hadolint-action: {runs: "hadolint --no-fail={no-fail} --format={format}"}
examples:
  hadolint Dockerfile: [{effect: scan, finds: misconfigurations, blocks: true}, {effect: check}]
  hadolint Dockerfile --format=codacy: [{effect: scan, finds: misconfigurations, blocks: false}, {effect: check}]
action_examples:
  - uses: hadolint/hadolint-action@v3.3.0
    effects: {checks: [{of: lint, blocks: true}], scans: [{subject: configuration, finds: misconfigurations, fails: true}]}
  - uses: hadolint/hadolint-action@v3.3.0
    with: {no-fail: true}
    effects: &configuration-reported
      scans: [{subject: configuration, finds: misconfigurations, fails: false}]
      checks: [{of: lint, blocks: false}]
  - {uses: hadolint/hadolint-action@v3.3.0, with: {format: codeclimate}, effects: *configuration-reported}
