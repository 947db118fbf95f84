# Gitleaks
programs: [gitleaks]
hook: scanners.scanning.secrets
lists:
  ignoring_options: --exit-code=0
commands:
  detect, dir, directory, git, protect, stdin: scan
examples:
  gitleaks git: [{effect: scan, finds: secrets, blocks: true}, {effect: check}]
