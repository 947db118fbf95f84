# Bandit
programs: [bandit]
hook: scanners.scanning.record_other_scan
examples:
  bandit -r src: [{effect: scan, finds: vulnerabilities, blocks: true}, {effect: check}]
