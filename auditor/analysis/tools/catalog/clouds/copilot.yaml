# AWS Copilot
programs: [copilot]
key_platform: aws
hook: clouds.client.record_command
traits: [named_actions, verbs]
defaults: {platform: source, waits: unless --detach}
examples:
  copilot svc deploy --name shop --detach: {effect: deploy, waits: false}
