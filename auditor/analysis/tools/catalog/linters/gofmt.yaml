# gofmt
programs: [gofmt]
traits: [linter]
lists:
  checking_options: -d
  listing_options: -l
  rewriting_options: -w
examples:
  gofmt -d .: {effect: check, check: lint, blocks: true}
