# The commands that audit dependencies such as `npm audit`
programs: [npm-audit]
hook: scanners.scanning.record_other_scan
lists:
  ignoring_options: --audit-level=none
  idle_arguments: fix signatures
examples:
  npm audit: [{effect: scan, finds: vulnerabilities, blocks: true}, {effect: check}]
  npm audit --audit-level=none: [{effect: scan, finds: vulnerabilities, blocks: false}, {effect: check}]
