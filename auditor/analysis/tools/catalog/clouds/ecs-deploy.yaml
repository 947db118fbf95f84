# ecs-deploy for Amazon ECS
programs: [ecs]
commands:
  deploy: {platform: other, waits: unless --timeout=-1}
actions:
  donaldpiret/ecs-deploy: {platform: other, waits: unless timeout=-1}
examples:
  ecs deploy: {effect: unknown, platform: other, waits: true}
  ecs deploy --timeout=-1: {effect: unknown, waits: false}
