# Safety
programs: [safety]
hook: scanners.scanning.record_other_scan
lists:
  ignoring_options: --continue-on-error
  idle_arguments: auth check-updates configure generate license validate
examples:
  safety scan: [{effect: scan, finds: vulnerabilities, blocks: true}, {effect: check}]
  safety scan --continue-on-error: [{effect: scan, finds: vulnerabilities, blocks: false}, {effect: check}]
