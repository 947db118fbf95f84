# AWS Serverless Application Model
programs: [sam]
key_platform: aws
hook: clouds.client.record_command
traits: [deploying_options, hosting, named_actions, verbs]
lists: {applying: deploy, templates: template.yaml template.yml}
defaults:
  platform: other
  waits: always
  deployment_hook: clouds.cloudformation.describe_stack
  builds_hook: clouds.cloudformation.builds_image
commands:
  build: {effect: check, check: build}
examples:
  sam deploy --stack-name shop: {effect: deploy, platform: other, waits: true}
  sam build: {effect: check, check: build}
