# tfsec
programs: [tfsec]
hook: scanners.scanning.record_other_scan
defaults: {finds: misconfigurations}
lists:
  ignoring_options: -s
  idle_arguments: -v
examples:
  tfsec: [{effect: scan, finds: misconfigurations, blocks: true}, {effect: check}]
  tfsec -s: [{effect: scan, finds: misconfigurations, blocks: false}, {effect: check}]
