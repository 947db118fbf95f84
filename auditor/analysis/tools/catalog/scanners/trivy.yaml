# Trivy
programs: [trivy]
hook: scanners.scanning.trivy
values:
  other: --cache-dir --config --db-repository --exit-code --file-patterns --format --ignore-policy --ignore-status
    --ignorefile --input --output --password --pkg-types --platform --scanners --security-checks --severity --skip-dirs
    --skip-files --template --timeout --username --vuln-type -c -f -o -s -t
examples:
  trivy image --exit-code 1 acme/shop:1: [{effect: scan, blocks: true}, {effect: check}]
