# RSpec
programs: [rspec]
traits: [test_runner]
lists:
  ignoring_options: --failure-exit-code=0
  idle_arguments: --init -v
  option_variables: SPEC_OPTS
  option_files: .rspec
examples:
  rspec: {effect: check, check: tests, blocks: true}
  rspec --failure-exit-code=0: {effect: check, check: tests, blocks: false}
