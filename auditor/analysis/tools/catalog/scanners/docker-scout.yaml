# Docker Scout
programs: [docker scout]
values: {severities: --only-severity, other: --format --output --platform}
commands:
  cves: {effect: scan, images: "{last}", severities: "{severities}", blocks: with --exit-code -e}
  "*": none
examples:
  docker scout cves --only-severity critical --exit-code acme/shop:1:
    [{effect: scan, images: "acme/shop:1", severities: CRITICAL, blocks: true}, {effect: check}]
  docker scout cves acme/shop:1: [{effect: scan, blocks: false}, {effect: check}]
