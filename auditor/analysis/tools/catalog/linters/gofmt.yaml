# gofmt
programs: [gofmt]
traits: [linter]
lists:
  checking_options: -d
examples:
  gofmt -d .: {effect: check, check: lint, blocks: true}
