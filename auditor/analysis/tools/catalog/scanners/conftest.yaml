# Conftest
programs: [conftest]
hook: scanners.scanning.record_other_scan
defaults: {finds: misconfigurations}
lists:
  idle_arguments: doc fmt parse plugin pull push
examples:
  conftest test app.yaml: [{effect: scan, finds: misconfigurations, blocks: true}, {effect: check}]
