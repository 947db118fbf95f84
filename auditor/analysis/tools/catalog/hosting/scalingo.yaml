# Scalingo
programs: [scalingo]
commands:
  deploy: {platform: source, waits: unless --no-follow}
  integration-link-manual-deploy: {effect: likely_deploy, platform: source, waits: with --follow -f}
examples:
  scalingo deploy: {effect: unknown, platform: source, waits: true}
  scalingo deploy --no-follow: {effect: unknown, waits: false}
  scalingo integration-link-manual-deploy: {effect: likely_deploy, platform: source, waits: false}
  scalingo integration-link-manual-deploy --follow: {effect: likely_deploy, waits: true}
