# KubeLinter
programs: [kube-linter]
hook: scanners.scanning.record_other_scan
defaults: {finds: misconfigurations}
lists:
  idle_arguments: checks templates
examples:
  kube-linter lint .: [{effect: scan, finds: misconfigurations, blocks: true}, {effect: check}]
