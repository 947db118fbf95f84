# HashiCorp Waypoint
programs: [waypoint]
hook: clouds.client.record_command
traits: [named_actions, verbs, writes_deploy]
examples:
  waypoint up: {effect: deploy, waits: unknown}
