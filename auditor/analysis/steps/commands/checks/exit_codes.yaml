# When scanners, linters and test runners succeed although there are findings. Keep each list sorted.
#
# A key is a program, a program with its command (`go vet`), or `*` for all programs. Its entries are separated by
# blanks. `--name` is a flag, and `--name=value` is an option with this value, also in the next word. Long options match
# with one dash or two.

# Options with which a program exits with 0 although it has findings. Add an option or an output format with this effect.
ignoring_options:
  "*": --exit-zero --issues-exit-code=0 --no-fail --pass-on-failing-test-suite --soft-fail --testFailureExitCode=0
  brakeman: --no-exit-on-warn
  cargo clippy: --cap-lints=allow --cap-lints=warn
  checkov: -s
  dependency-check: --failOnCVSS=11
  detekt: --fail-on-severity=never
  gitleaks: --exit-code=0
  go test: -count=0
  go vet: -json
  govulncheck: -format=json -format=openvex -format=sarif -json
  hadolint: --format=codacy --format=codeclimate -f=codacy -f=codeclimate
  k6: --no-thresholds
  karma: --no-fail-on-failing-test-suite
  kics: --ignore-on-exit=all --ignore-on-exit=results
  kubesec: --exit-code=0
  newman: --suppress-exit-code -x
  npm-audit: --audit-level=none
  phpcs: ignore_errors_on_exit=1 ignore_errors_on_exit=true
  phpstan: --generate-baseline -b
  pip-audit: --fix
  psalm: --set-baseline
  pylint: --fail-under=0
  pytest: --suppress-tests-failed-exit-code
  reviewdog: -fail-level=none
  rspec: --failure-exit-code=0
  rubocop: --auto-gen-config --fail-level=f --fail-level=fatal
  ruff: --add-noqa --fix-only -e
  safety: --continue-on-error
  semgrep: --no-error
  staticcheck: -f=binary -f=sarif
  tflint: --force
  tfsec: -s
  tsc: --noCheck

# Options that take precedence over those above.
overriding_options:
  checkov: --hard-fail-on
  pylint: --fail-on
  ruff: --diff --exit-non-zero-on-fix

# Environment variables with the same effect as an option above. A name without a value stands for a true value.
ignoring_variables:
  ggshield: GITGUARDIAN_EXIT_ZERO
  hadolint: HADOLINT_FORMAT=codacy HADOLINT_FORMAT=codeclimate HADOLINT_NOFAIL
  k6: K6_NO_THRESHOLDS

# Keys of YAML files with the same effect as an option above, as `FILE:KEY`.
ignoring_settings:
  checkov: .checkov.yaml:soft-fail .checkov.yml:soft-fail
  ggshield: .gitguardian.yaml:exit-zero .gitguardian.yaml:exit_zero .gitguardian.yml:exit_zero
  hadolint: .hadolint.yaml:no-fail .hadolint.yml:no-fail

# Programs that exit with 0 unless they have one of these options. Messages name the first option.
required_options:
  dependency-check: --failOnCVSS
  detect-secrets: --fail-on-unaudited --fail-on-audited-real --fail-on-live
  reviewdog: -fail-level -fail-on-error
  revive: -set_exit_status -config
  semgrep: --error
  semgrep ci: ""
  trufflehog: --fail

# Formatters that only rewrite or list files unless they have one of these options. A later `git diff` can still fail.
formatters:
  black: --check
  cargo fmt: --check
  deno fmt: --check
  dotnet format: --verify-no-changes --check
  go fmt: ""
  gofmt: -d
  helm-docs: --documentation-strict-mode -x
  isort: --check --check-only -c
  mix format: --check-formatted
  prettier: --check --list-different -c -l
  ruff format: --check --diff --exit-non-zero-on-format

# Options with which a program rewrites files instead of failing. A later `git diff` can still fail.
rewriting_options:
  biome format: --fix --write
  prettier: --write -w

# Options and commands with which a program checks nothing: it prints, downloads or prepares something.
idle_arguments:
  "*": --help --version -h -help help version
  actionlint: -init-config
  ansible-lint: --list-profiles --list-rules --list-tags -L -T
  bats: --count -c -v
  behave: --steps-catalog -d
  biome: clean explain init migrate rage start stop
  brakeman: --checks --optional-checks -k -v
  bundle-audit: download stats update
  bundler-audit: download stats update
  checkov: --list --show-config -l -v
  commitlint: --print-config -v
  conftest: doc fmt parse plugin pull push
  ctest: --print-labels --show-only -N
  dependency-check: --purge --updateonly -v
  detekt: --generate-config
  eslint: --env-info --init --inspect-config --print-config -v
  flake8: --bug-report
  ggshield: api-status auth config install quota
  gradle: -m
  gradlew: -m
  hadolint: -v
  jest: --clearCache --init --showConfig -v
  karma: init
  kics: analyze generate-id list-platforms remediate
  kube-linter: checks templates
  kubesec: http print-rules
  mocha: --list-interfaces --list-reporters -V init
  mypy: -V
  nox: --install-only --list-sessions -l
  npm-audit: fix signatures
  osv-scanner: fix
  phpcs: --config-set --config-show -e -i
  phpstan: clear-result-cache diagnose
  phpunit: --list-groups --list-suites --migrate-configuration
  pip-audit: --dry-run -V -d
  prettier: -v
  psalm: --clear-cache --init
  pylint: --generate-rcfile --generate-toml-config --list-msgs
  pyright: --createstub
  pytest: --cache-show --collectonly --markers -V
  rspec: --init -v
  rubocop: --init --list-target-files --show-cops -L -V -v
  ruff: --show-files --show-settings -V analyze clean config linter rule server
  safety: auth check-updates configure generate license validate
  semgrep: --test --validate install-semgrep-pro login logout lsp publish show test validate
  shellcheck: --list-optional -V
  staticcheck: -explain -list-checks
  stylelint: --print-config -v
  terrascan: init server
  tflint: --init --langserver -v
  tfsec: -v
  tox: --listenvs --listenvs-all --showconfig -a -l config list
  tsc: --init --listFilesOnly --showConfig
  vitest: -v init list
  yamllint: --list-files -v

# Options with which a program checks nothing only if it has no other arguments. `tsc --build -v` compiles verbosely.
idle_single_arguments:
  "*": -version
  tsc: -v
