# OSV-Scanner
programs: [osv-scanner]
hook: scanners.scanning.record_other_scan
values:
  other: --call-analysis --config --data-source --format --lockfile --no-call-analysis --output --output-file --sbom
    --verbosity -L -S -c -f
lists:
  idle_arguments: fix
examples:
  osv-scanner scan .: [{effect: scan, finds: vulnerabilities, blocks: true}, {effect: check}]
