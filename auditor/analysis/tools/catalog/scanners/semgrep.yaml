# Semgrep
programs: [semgrep]
hook: scanners.scanning.record_other_scan
lists:
  ignoring_options: --no-error
  required_options: --error
  required_options of ci: ""
  idle_arguments: --test --validate install-semgrep-pro login logout lsp publish show test validate
examples:
  semgrep ci: [{effect: scan, finds: vulnerabilities, blocks: true}, {effect: check}]
  semgrep ci --no-error: [{effect: scan, finds: vulnerabilities, blocks: false}, {effect: check}]
