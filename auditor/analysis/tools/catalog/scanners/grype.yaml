# Grype
programs: [grype]
hook: scanners.scanning.grype
values:
  other: --by-cve --config --distro --exclude --fail-on --file --output --platform --scope -c -f -o -s
examples:
  grype acme/shop:1: [{effect: scan, blocks: false}, {effect: check}]
