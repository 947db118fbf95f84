# pip-audit
programs: [pip-audit]
hook: scanners.scanning.record_other_scan
lists:
  ignoring_options: --fix
  idle_arguments: --dry-run -V -d
actions:
  pypa/gh-action-pip-audit:
    {runs: "pip-audit {internal-be-careful-extra-flags}", ignores_failures: internal-be-careful-allow-failure=true}
examples:
  pip-audit: [{effect: scan, finds: vulnerabilities, blocks: true}, {effect: check}]
  pip-audit --fix: [{effect: scan, finds: vulnerabilities, blocks: false}, {effect: check}]
action_examples:
  - uses: pypa/gh-action-pip-audit@v1.1.0
    with: {inputs: requirements.txt}
    effects:
      scans: [{subject: filesystem, finds: vulnerabilities, fails: true}]
      checks: [{of: vulnerabilities, blocks: true}]
  - uses: pypa/gh-action-pip-audit@v1.1.0
    with: {internal-be-careful-allow-failure: true}
    effects:
      scans: [{subject: filesystem, finds: vulnerabilities, fails: false}]
      checks: [{of: vulnerabilities, blocks: false}]
