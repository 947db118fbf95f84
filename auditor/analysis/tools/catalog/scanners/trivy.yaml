# Trivy
programs: [trivy]
hook: scanners.scanning.trivy
examples:
  trivy image --exit-code 1 acme/shop:1: [{effect: scan, blocks: true}, {effect: check}]
