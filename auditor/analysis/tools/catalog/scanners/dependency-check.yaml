# OWASP Dependency-Check
programs: [dependency-check, dependency-check.sh]
hook: scanners.scanning.record_other_scan
lists:
  ignoring_options: --failOnCVSS=11
  required_options: --failOnCVSS
  idle_arguments: --purge --updateonly -v
examples:
  dependency-check.sh --scan . --failOnCVSS 7: [{effect: scan, finds: vulnerabilities, blocks: true}, {effect: check}]
  dependency-check.sh --scan . --failOnCVSS 7 --failOnCVSS=11: [{effect: scan, finds: vulnerabilities, blocks: false}, {effect: check}]
