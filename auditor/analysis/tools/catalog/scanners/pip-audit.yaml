# pip-audit
programs: [pip-audit]
hook: scanners.scanning.record_other_scan
lists:
  ignoring_options: --fix
  idle_arguments: --dry-run -V -d
examples:
  pip-audit: [{effect: scan, finds: vulnerabilities, blocks: true}, {effect: check}]
  pip-audit --fix: [{effect: scan, finds: vulnerabilities, blocks: false}, {effect: check}]
