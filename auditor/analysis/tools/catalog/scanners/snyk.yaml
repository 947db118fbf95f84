# Snyk
programs: [snyk]
hook: scanners.scanning.snyk
examples:
  snyk test: [{effect: scan, blocks: true}, {effect: check}]
