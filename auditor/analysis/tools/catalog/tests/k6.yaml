# k6
programs: [k6]
traits: [test_runner]
lists:
  ignoring_options: --no-thresholds
  ignoring_variables: K6_NO_THRESHOLDS
examples:
  k6 run load.js: {effect: check, check: tests, blocks: true}
  k6 run load.js --no-thresholds: {effect: check, check: tests, blocks: false}
