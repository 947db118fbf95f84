# Newman
programs: [newman]
traits: [test_runner]
lists:
  ignoring_options: --suppress-exit-code -x
examples:
  newman run api.json: {effect: check, check: tests, blocks: true}
  newman run api.json --suppress-exit-code: {effect: check, check: tests, blocks: false}
