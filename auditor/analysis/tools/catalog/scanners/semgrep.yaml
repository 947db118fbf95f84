# Semgrep
programs: [semgrep]
hook: scanners.scanning.record_other_scan
lists:
  ignoring_options: --no-error
  required_options: --error
  required_options of ci: ""
  idle_arguments: --test --validate install-semgrep-pro login logout lsp publish show test validate
actions:
  returntocorp/semgrep-action, semgrep/semgrep-action: {hook: scanning.run_semgrep}
examples:
  semgrep ci: [{effect: scan, finds: vulnerabilities, blocks: true}, {effect: check}]
  semgrep ci --no-error: [{effect: scan, finds: vulnerabilities, blocks: false}, {effect: check}]
action_examples:
  - uses: semgrep/semgrep-action@v1
    effects:
      scans: [{subject: filesystem, finds: vulnerabilities, fails: true}]
      checks: [{of: vulnerabilities, blocks: true}]
  - uses: returntocorp/semgrep-action@v1
    with: {auditOn: pull_request}
    effects:
      scans: [{finds: vulnerabilities, subject: filesystem, fails: false}]
      checks: [{of: vulnerabilities, blocks: false}]
