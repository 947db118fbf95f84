# Amazon ECS CLI
programs: [ecs-cli]
hook: clouds.client.record_command
traits: [named_actions, verbs]
commands:
  compose service up: {effect: deploy, platform: other, waits: unless --timeout=0}
examples:
  ecs-cli compose service up --cluster main: {effect: deploy, cluster: main, waits: true}
