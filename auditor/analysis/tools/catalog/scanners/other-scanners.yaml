# Other scanners
programs: [bandit, brakeman, bundle-audit, bundler-audit, checkov, conftest, dependency-check, gosec, govulncheck, hadolint,
  kics, kube-linter, kubesec, npm-audit, osv-scanner, pip-audit, safety, semgrep, terrascan, tfsec]
hook: scanners.scanning.record_other_scan
