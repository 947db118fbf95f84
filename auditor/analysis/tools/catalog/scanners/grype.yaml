# Grype
programs: [grype]
hook: scanners.scanning.grype
examples:
  grype acme/shop:1: [{effect: scan, blocks: false}, {effect: check}]
