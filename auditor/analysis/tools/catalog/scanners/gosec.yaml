# gosec
programs: [gosec]
hook: scanners.scanning.record_other_scan
examples:
  gosec ./...: [{effect: scan, finds: vulnerabilities, blocks: true}, {effect: check}]
