# helm-docs
programs: [helm-docs]
traits: [linter]
lists:
  checking_options: --documentation-strict-mode -x
examples:
  helm-docs -x: {effect: check, check: lint, blocks: true}
