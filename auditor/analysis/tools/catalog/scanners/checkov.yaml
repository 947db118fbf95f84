# Checkov
programs: [checkov]
hook: scanners.scanning.record_other_scan
defaults: {finds: misconfigurations}
lists:
  ignoring_options: -s
  overriding_options: --hard-fail-on
  ignoring_settings: .checkov.yaml:soft-fail .checkov.yml:soft-fail
  idle_arguments: --list --show-config -l -v
actions:
  bridgecrewio/checkov-action: {runs: "checkov --soft-fail={soft_fail} --hard-fail-on={hard_fail_on}"}
examples:
  checkov -d .: [{effect: scan, finds: misconfigurations, blocks: true}, {effect: check}]
  checkov -d . -s: [{effect: scan, finds: misconfigurations, blocks: false}, {effect: check}]
action_examples:
  - uses: bridgecrewio/checkov-action@v12
    effects: &configuration-scanned
      checks: [{of: lint, blocks: true}]
      scans: [{subject: configuration, finds: misconfigurations, fails: true}]
  - uses: bridgecrewio/checkov-action@v12
    with: {soft_fail: true}
    effects:
      scans: [{subject: configuration, finds: misconfigurations, fails: false}]
      checks: [{of: lint, blocks: false}]
  - {uses: bridgecrewio/checkov-action@v12, with: {soft_fail: false}, effects: *configuration-scanned}
  - {uses: bridgecrewio/checkov-action@v12, with: {soft_fail: true, hard_fail_on: HIGH}, effects: *configuration-scanned}
