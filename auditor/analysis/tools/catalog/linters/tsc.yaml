# TypeScript compiler
programs: [tsc]
traits: [linter]
lists:
  ignoring_options: --noCheck
  idle_arguments: --init --listFilesOnly --showConfig
  idle_single_arguments: -v
examples:
  tsc: {effect: check, check: lint, blocks: true}
  tsc --noCheck: {effect: check, check: lint, blocks: false}
