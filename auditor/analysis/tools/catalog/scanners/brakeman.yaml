# Brakeman
programs: [brakeman]
hook: scanners.scanning.record_other_scan
lists:
  ignoring_options: --no-exit-on-warn
  idle_arguments: --checks --optional-checks -k -v
examples:
  brakeman: [{effect: scan, finds: vulnerabilities, blocks: true}, {effect: check}]
  brakeman --no-exit-on-warn: [{effect: scan, finds: vulnerabilities, blocks: false}, {effect: check}]
