# Docker Scout
programs: [docker scout]
values: {severities: --only-severity, other: --format --output --platform}
commands:
  cves: {effect: scan, images: "{last}", severities: "{severities}", blocks: with --exit-code -e}
  "*": none
actions:
  docker/scout-action: {hook: scanning.docker_scout}
examples:
  docker scout cves --only-severity critical --exit-code acme/shop:1:
    [{effect: scan, images: "acme/shop:1", severities: CRITICAL, blocks: true}, {effect: check}]
  docker scout cves acme/shop:1: [{effect: scan, blocks: false}, {effect: check}]
action_examples:
  - uses: docker/scout-action@v1
    with: {command: cves, image: "ghcr.io/my-org/shop:v1.4.0", only-severities: "high,critical", exit-code: true}
    effects:
      scans: [{subject: image, finds: vulnerabilities, severities: [HIGH, CRITICAL], fails: true, target: tag}]
      checks: [{of: vulnerabilities, blocks: true}]
  - uses: docker/scout-action@v1
    with: {command: cves, image: "ghcr.io/my-org/shop:v1.4.0"}
    effects:
      scans: [{subject: image, finds: vulnerabilities, fails: false, target: tag}]
      checks: [{of: vulnerabilities, blocks: false}]
