# Scanners for secrets
programs: [detect-secrets, detect-secrets-hook, ggshield, gitleaks, trufflehog]
hook: scanners.scanning.secrets
