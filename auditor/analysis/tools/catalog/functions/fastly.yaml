# Fastly Compute
programs: [fastly]
commands:
  compute deploy: {platform: source, waits: always}
  compute publish: {effect: likely_deploy, platform: source, waits: always}
examples:
  fastly compute deploy: {effect: unknown, platform: source, waits: true}
  fastly compute publish: {effect: likely_deploy, platform: source, waits: true}
