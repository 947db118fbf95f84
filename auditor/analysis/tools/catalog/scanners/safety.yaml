# Safety
programs: [safety]
hook: scanners.scanning.record_other_scan
lists:
  ignoring_options: --continue-on-error
  idle_arguments: auth check-updates configure generate license validate
actions:
  pyupio/safety-action: {runs: "safety scan {args}"}
  aufdenpunkt/python-safety-check: {runs: "safety check {safety_args}"}
examples:
  safety scan: [{effect: scan, finds: vulnerabilities, blocks: true}, {effect: check}]
  safety scan --continue-on-error: [{effect: scan, finds: vulnerabilities, blocks: false}, {effect: check}]
action_examples:
  - uses: pyupio/safety-action@v1
    with: {api-key: "${{ secrets.SHOP_KEY }}"}
    effects: &files-scanned
      scans: [{subject: filesystem, finds: vulnerabilities, fails: true}]
      checks: [{of: vulnerabilities, blocks: true}]
  - {uses: aufdenpunkt/python-safety-check@master, effects: *files-scanned}
