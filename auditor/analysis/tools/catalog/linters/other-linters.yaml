# Linters without options that need a description
programs: [basedpyright, buf, cfn-lint, checkstyle, clippy, djlint, erb_lint, erblint, golangci-lint, haml-lint, hlint,
  knip, ktlint, kubeconform, kubeval, luacheck, markdownlint, markdownlint-cli2, oxlint, pycodestyle, pyflakes,
  spectral, sqlfluff, standard, standardrb, svelte-check, vue-tsc, xo, zizmor]
traits: [linter]
actions:
  golangci/golangci-lint-action:
    {runs: "golangci-lint run {args}", folder: working-directory, disabled_by: install-only=true}
  davidanson/markdownlint-cli2-action: {runs: markdownlint-cli2}
examples:
  basedpyright: {effect: check, check: lint, blocks: true}
action_examples:
  - {uses: golangci/golangci-lint-action@v9, effects: {checks: [{of: lint, blocks: true}]}}
  - {uses: DavidAnson/markdownlint-cli2-action@v20, effects: {checks: [{of: lint, blocks: true}]}}
  - uses: golangci/golangci-lint-action@v9
    with: {args: --timeout=5m --issues-exit-code=0}
    effects: {checks: [{of: lint, blocks: false}]}
  - {uses: golangci/golangci-lint-action@v9, with: {install-only: true}, effects: {}}
  - uses: golangci/golangci-lint-action@v9
    with: {install-only: "${{ vars.CHOICE }}"}
    effects: {checks: [{of: lint, blocks: false}]}
