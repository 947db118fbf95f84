# TruffleHog
programs: [trufflehog]
hook: scanners.scanning.secrets
lists:
  required_options: --fail
commands:
  docker, filesystem, git, github, gitlab: scan
actions:
  trufflesecurity/trufflehog: {runs: "trufflehog git file://. --fail {extra_args}"}
examples:
  trufflehog git file://. --fail: [{effect: scan, finds: secrets, blocks: true}, {effect: check}]
action_examples:
  - uses: trufflesecurity/trufflehog@main
    effects: {scans: [{subject: repository, finds: secrets, fails: true}], checks: [{of: secrets, blocks: true}]}
