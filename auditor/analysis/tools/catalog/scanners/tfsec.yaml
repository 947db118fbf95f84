# tfsec
programs: [tfsec]
hook: scanners.scanning.record_other_scan
defaults: {finds: misconfigurations}
lists:
  ignoring_options: -s
  idle_arguments: -v
actions:
  aquasecurity/tfsec-action: {runs: "tfsec {additional_args}", ignores_failures: soft_fail=*}
examples:
  tfsec: [{effect: scan, finds: misconfigurations, blocks: true}, {effect: check}]
  tfsec -s: [{effect: scan, finds: misconfigurations, blocks: false}, {effect: check}]
action_examples:
  - uses: aquasecurity/tfsec-action@v1.0.3
    effects: {checks: [{of: lint, blocks: true}], scans: [{subject: configuration, finds: misconfigurations, fails: true}]}
  - uses: aquasecurity/tfsec-action@v1.0.3
    with: {soft_fail: true}
    effects: &configuration-reported
      scans: [{subject: configuration, finds: misconfigurations, fails: false}]
      checks: [{of: lint, blocks: false}]
  # Any value is true.
  - {uses: aquasecurity/tfsec-action@v1.0.3, with: {soft_fail: false}, effects: *configuration-reported}
  - {uses: aquasecurity/tfsec-action@v1.0.3, with: {additional_args: --soft-fail}, effects: *configuration-reported}
