# SwiftLint
programs: [swiftlint]
traits: [linter]
lists:
  rewriting_options: --autocorrect --fix
examples:
  swiftlint: {effect: check, check: lint, blocks: true}
