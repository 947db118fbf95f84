# govulncheck
programs: [govulncheck]
hook: scanners.scanning.record_other_scan
lists:
  ignoring_options: -format=json -format=openvex -format=sarif -json
examples:
  govulncheck ./...: [{effect: scan, finds: vulnerabilities, blocks: true}, {effect: check}]
  govulncheck ./... -format=json: [{effect: scan, finds: vulnerabilities, blocks: false}, {effect: check}]
