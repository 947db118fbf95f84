# Options of scanners. Keep each list sorted.

# Options of Trivy with a value. If an option is missing here, auditor reads its value as an argument.
trivy_options:
  - --cache-dir
  - --config
  - --db-repository
  - --exit-code
  - --file-patterns
  - --format
  - --ignore-policy
  - --ignore-status
  - --ignorefile
  - --input
  - --output
  - --password
  - --pkg-types
  - --platform
  - --scanners
  - --security-checks
  - --severity
  - --skip-dirs
  - --skip-files
  - --template
  - --timeout
  - --username
  - --vuln-type
  - -c
  - -f
  - -o
  - -s
  - -t

# Options of Grype with a value. If an option is missing here, auditor reads its value as an argument.
grype_options:
  - --by-cve
  - --config
  - --distro
  - --exclude
  - --fail-on
  - --file
  - --output
  - --platform
  - --scope
  - -c
  - -f
  - -o
  - -s

# Options with a value of Gitleaks, TruffleHog, detect-secrets and ggshield. If an option is missing here, auditor
# reads its value as an argument.
secret_scanner_options:
  - --baseline-path
  - --branch
  - --config
  - --enable-rule
  - --exit-code
  - --gitleaks-ignore-path
  - --log-level
  - --log-opts
  - --max-target-megabytes
  - --platform
  - --redact
  - --report-format
  - --report-path
  - --since-commit
  - --source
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

# Options of osv-scanner with a value. If an option is missing here, auditor reads its value as a folder.
osv_options:
  - --call-analysis
  - --config
  - --data-source
  - --format
  - --lockfile
  - --no-call-analysis
  - --output
  - --output-file
  - --sbom
  - --verbosity
  - -L
  - -S
  - -c
  - -f

# Scanners for misconfigurations. All other scanners in `programs.yaml` look for vulnerabilities.
configuration_scanners:
  - checkov
  - conftest
  - hadolint
  - kics
  - kube-linter
  - kubesec
  - terrascan
  - tfsec
