# Grype
programs: [grype]
hook: scanners.scanning.grype
values:
  other: --config --distro --exclude --fail-on --file --from --ignore-states --name --output --platform
    --profile --scope --sort-by --template --vex -c -f -o -s -t
actions:
  anchore/scan-action: {hook: scanning.grype, renamed: {image-reference: image}}
examples:
  grype acme/shop:1: [{effect: scan, blocks: false}, {effect: check}]
action_examples:
  - uses: anchore/scan-action@v7
    with: {image: "ghcr.io/my-org/shop:v1.4.0", severity-cutoff: high}
    effects:
      scans: [{subject: image, finds: vulnerabilities, severities: [HIGH, CRITICAL], fails: true, target: tag}]
      checks: [{of: vulnerabilities, blocks: true}]
