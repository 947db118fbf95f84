# bundler-audit
programs: [bundler-audit, bundle-audit]
hook: scanners.scanning.record_other_scan
lists:
  idle_arguments: download stats update
examples:
  bundle audit check: [{effect: scan, finds: vulnerabilities, blocks: true}, {effect: check}]
