# KubeLinter
programs: [kube-linter]
hook: scanners.scanning.record_other_scan
defaults: {finds: misconfigurations}
lists:
  idle_arguments: checks templates
actions:
  stackrox/kube-linter-action: {runs: kube-linter lint}
examples:
  kube-linter lint .: [{effect: scan, finds: misconfigurations, blocks: true}, {effect: check}]
action_examples:
  - uses: stackrox/kube-linter-action@v1
    with: {directory: k8s}
    effects: {checks: [{of: lint, blocks: true}], scans: [{subject: configuration, finds: misconfigurations, fails: true}]}
