# KICS
programs: [kics]
hook: scanners.scanning.record_other_scan
defaults: {finds: misconfigurations}
lists:
  ignoring_options: --ignore-on-exit=all --ignore-on-exit=results
  idle_arguments: analyze generate-id list-platforms remediate
examples:
  kics scan -p .: [{effect: scan, finds: misconfigurations, blocks: true}, {effect: check}]
  kics scan -p . --ignore-on-exit=all: [{effect: scan, finds: misconfigurations, blocks: false}, {effect: check}]
