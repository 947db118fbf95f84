# Kubesec
programs: [kubesec]
hook: scanners.scanning.record_other_scan
defaults: {finds: misconfigurations}
lists:
  ignoring_options: --exit-code=0
  idle_arguments: http print-rules
examples:
  kubesec scan app.yaml: [{effect: scan, finds: misconfigurations, blocks: true}, {effect: check}]
  kubesec scan app.yaml --exit-code=0: [{effect: scan, finds: misconfigurations, blocks: false}, {effect: check}]
