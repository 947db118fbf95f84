# Trivy
programs: [trivy]
hook: scanners.scanning.trivy
values:
  other: --cacert --cache-backend --cache-dir --cache-ttl --checks-bundle-repository --config --custom-headers
    --db-repository --docker-host --exit-code --file-patterns --format --helm-set --helm-set-file --helm-set-string
    --helm-values --ignore-policy --ignore-status --ignorefile --image-src --input --java-db-repository --module-dir
    --output --parallel --password --pkg-types --platform --podman-host --redis-ca --redis-cert --redis-key
    --registry-token --rekor-url --scanners --secret-config --security-checks --server --severity --skip-dirs
    --skip-files --template --tf-vars --timeout --token --token-header --username --vuln-type -c -f -o -s -t
actions:
  aquasecurity/trivy-action:
    hook: scanning.trivy
    renamed: {security-checks: scanners}
    lists: {options: exit-code scanners vuln-type=pkg-types skip-dirs skip-files ignore-policy trivy-config=config output input}
examples:
  trivy image --exit-code 1 acme/shop:1: [{effect: scan, blocks: true}, {effect: check}]
action_examples:
  - uses: aquasecurity/trivy-action@v0.36.0
    with: {image-ref: "ghcr.io/my-org/shop:v1.4.0", exit-code: "1", severity: "HIGH,CRITICAL"}
    effects:
      scans: [{subject: image, finds: vulnerabilities, severities: [HIGH, CRITICAL], fails: true, target: tag}]
      checks: [{of: vulnerabilities, blocks: true}]
  - uses: aquasecurity/trivy-action@v0.36.0
    with: {image-ref: "ghcr.io/my-org/shop:v1.4.0"}
    effects:
      scans: [{subject: image, finds: vulnerabilities, fails: false, target: tag}]
      checks: [{of: vulnerabilities, blocks: false}]
