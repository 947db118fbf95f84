# AWS Amplify
programs: [amplify, ampx]
commands:
  publish, pipeline-deploy: {platform: source, waits: always}
examples:
  amplify publish: {effect: unknown, platform: source, waits: true}
