# The hook of detect-secrets
programs: [detect-secrets-hook]
hook: scanners.scanning.secrets
examples:
  detect-secrets-hook app.py: [{effect: scan, finds: secrets, blocks: true}, {effect: check}]
