# Checkov
programs: [checkov]
hook: scanners.scanning.record_other_scan
defaults: {finds: misconfigurations}
lists:
  ignoring_options: -s
  overriding_options: --hard-fail-on
  ignoring_settings: .checkov.yaml:soft-fail .checkov.yml:soft-fail
  idle_arguments: --list --show-config -l -v
examples:
  checkov -d .: [{effect: scan, finds: misconfigurations, blocks: true}, {effect: check}]
  checkov -d . -s: [{effect: scan, finds: misconfigurations, blocks: false}, {effect: check}]
