# revive
programs: [revive]
traits: [linter]
lists:
  required_options: -set_exit_status -config
examples:
  revive -set_exit_status: {effect: check, check: lint, blocks: true}
