# MegaLinter
actions:
  oxsecurity/megalinter: {effect: check, check: lint}
action_examples:
  - {uses: oxsecurity/megalinter@v8, effects: {checks: [{of: lint, blocks: true}]}}
