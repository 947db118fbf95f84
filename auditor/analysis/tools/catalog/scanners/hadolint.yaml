# Hadolint
programs: [hadolint]
hook: scanners.scanning.record_other_scan
defaults: {finds: misconfigurations}
lists:
  ignoring_options: --format=codacy --format=codeclimate -f=codacy -f=codeclimate
  ignoring_variables: HADOLINT_FORMAT=codacy HADOLINT_FORMAT=codeclimate HADOLINT_NOFAIL
  ignoring_settings: .hadolint.yaml:no-fail .hadolint.yml:no-fail
  idle_arguments: -v
examples:
  hadolint Dockerfile: [{effect: scan, finds: misconfigurations, blocks: true}, {effect: check}]
  hadolint Dockerfile --format=codacy: [{effect: scan, finds: misconfigurations, blocks: false}, {effect: check}]
