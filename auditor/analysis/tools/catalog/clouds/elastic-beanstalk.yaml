# AWS Elastic Beanstalk
programs: [eb]
key_platform: aws
hook: clouds.client.record_command
traits: [hosting, named_actions, verbs]
defaults: {platform: source, waits: unless --nohang -nh --timeout=0, builds_hook: configured_builds.elastic_beanstalk}
examples:
  eb deploy shop: {effect: deploy, platform: source, waits: true}
  eb deploy shop --timeout 0: {effect: deploy, waits: false}
