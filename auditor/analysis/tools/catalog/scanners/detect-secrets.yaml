# detect-secrets
programs: [detect-secrets]
hook: scanners.scanning.secrets
lists:
  required_options: --fail-on-unaudited --fail-on-audited-real --fail-on-live
examples:
  detect-secrets scan: [{effect: scan, finds: secrets, blocks: false}, {effect: check}]
