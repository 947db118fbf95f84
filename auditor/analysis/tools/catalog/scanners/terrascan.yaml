# Terrascan
programs: [terrascan]
hook: scanners.scanning.record_other_scan
defaults: {finds: misconfigurations}
lists:
  idle_arguments: init server
examples:
  terrascan scan: [{effect: scan, finds: misconfigurations, blocks: true}, {effect: check}]
