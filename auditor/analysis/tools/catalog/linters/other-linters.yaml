# Linters without options that need a description
programs: [basedpyright, buf, cfn-lint, checkstyle, clippy, djlint, erb_lint, erblint, golangci-lint, haml-lint, hlint,
  knip, ktlint, kubeconform, kubeval, luacheck, markdownlint, markdownlint-cli2, oxfmt, oxlint, pycodestyle, pyflakes,
  spectral, sqlfluff, standard, standardrb, svelte-check, swiftlint, vue-tsc, xo, zizmor]
traits: [linter]
examples:
  basedpyright: {effect: check, check: lint, blocks: true}
