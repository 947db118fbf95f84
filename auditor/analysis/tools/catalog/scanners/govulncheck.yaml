# govulncheck
programs: [govulncheck]
hook: scanners.scanning.record_other_scan
lists:
  ignoring_options: -format=json -format=openvex -format=sarif -json
actions:
  golang/govulncheck-action: {runs: "govulncheck -format={output-format} {go-package:./...}", folder: work-dir}
examples:
  govulncheck ./...: [{effect: scan, finds: vulnerabilities, blocks: true}, {effect: check}]
  govulncheck ./... -format=json: [{effect: scan, finds: vulnerabilities, blocks: false}, {effect: check}]
action_examples:
  - uses: golang/govulncheck-action@v1
    effects:
      scans: [{subject: filesystem, finds: vulnerabilities, fails: true}]
      checks: [{of: vulnerabilities, blocks: true}]
  - uses: golang/govulncheck-action@v1
    with: {output-format: sarif, output-file: results.sarif}
    effects: &files-reported
      scans: [{subject: filesystem, finds: vulnerabilities, fails: false}]
      checks: [{of: vulnerabilities, blocks: false}]
  - {uses: golang/govulncheck-action@v1, with: {output-format: json}, effects: *files-reported}
