# Octopus Deploy
programs: [octo]
commands:
  deploy-release, promote-release: {platform: other, waits: with --progress --waitForDeployment --waitfordeployment}
examples:
  octo deploy-release: {effect: unknown, platform: other, waits: false}
  octo deploy-release --progress: {effect: unknown, waits: true}
