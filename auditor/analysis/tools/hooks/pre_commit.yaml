# Hooks of pre-commit from other repositories. Keep each list sorted.

# Hook that scans -> the command that it runs. Add a hook whose program is a known scanner.
commands:
  bandit: bandit
  detect-secrets: detect-secrets-hook
  gitleaks: gitleaks git --pre-commit --staged
  gitleaks-docker: gitleaks git --pre-commit --staged
  gitleaks-system: gitleaks git --pre-commit --staged
  osv-scanner: osv-scanner scan source --recursive .
  pip-audit: pip-audit
  python-bandit-vulnerability-check: bandit
  python-safety-dependencies-check: safety check
  semgrep: semgrep
  trufflehog: trufflehog git file://. --since-commit HEAD --fail

# Hooks that check neither the style nor the types of code. Every other hook counts as a linter.
without_linter: [check-added-large-files, check-case-conflict, check-hooks-apply, check-merge-conflict, check-symlinks,
  check-useless-excludes, detect-aws-credentials, detect-private-key, end-of-file-fixer, identity, mixed-line-ending,
  no-commit-to-branch, trailing-whitespace]
