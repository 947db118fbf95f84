# AWS Cloud Development Kit
programs: [cdk]
key_platform: aws
hook: clouds.client.record_command
traits: [deploying_options, hosting, named_actions, package_program, verbs]
defaults: {platform: other, waits: always, builds_hook: clouds.cdk_images.builds_image}
commands:
  synth: {effect: check, check: build}
examples:
  npx cdk deploy --all: {effect: deploy, platform: other, waits: true}
  cdk synth: {effect: check, check: build}
