# Options of scanners. Keep each list sorted.

# Options with a value of Gitleaks, TruffleHog, detect-secrets and ggshield. If an option is missing here, auditor
# reads its value as an argument.
secret_scanner_options:
  - --baseline-path
  - --branch
  - --config
  - --diagnostics
  - --diagnostics-dir
  - --enable-rule
  - --exit-code
  - --gitleaks-ignore-path
  - --log-level
  - --log-opts
  - --max-archive-depth
  - --max-decode-depth
  - --max-target-megabytes
  - --platform
  - --report-format
  - --report-path
  - --report-template
  - --since-commit
  - --source
  - --timeout
  - --token
  - -b
  - -c
  - -f
  - -i
  - -l
  - -r
  - -s

# Options with a value that many other scanners share. If an option is missing here, auditor reads its value as an
# argument.
other_scanner_options:
  - --audit-level
  - --config
  - --exclude
  - --format
  - --level
  - --output
  - --severity
  - -c
  - -f
  - -o
  - -r

# Subcommand of Trivy -> what it scans.
trivy_subjects:
  conf: configuration
  config: configuration
  filesystem: filesystem
  fs: filesystem
  i: image
  image: image
  repo: repository
  repository: repository
  rootfs: filesystem
