# Render
programs: [render]
commands:
  "*": {platform: other, waits: with wait-for-success=true wait_deploy=true}
  deploys create: {platform: other, waits: with --wait}
examples:
  render deploys create: {effect: unknown, platform: other, waits: false}
  render deploys create --wait: {effect: unknown, waits: true}
