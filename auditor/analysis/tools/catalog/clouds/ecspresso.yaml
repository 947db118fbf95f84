# ecspresso for Amazon ECS
programs: [ecspresso]
commands:
  "*": {platform: other, waits: unless --no-wait}
examples:
  ecspresso restart shop: {effect: unknown, platform: other, waits: true}
  ecspresso restart shop --no-wait: {effect: unknown, waits: false}
