# TruffleHog
programs: [trufflehog]
hook: scanners.scanning.secrets
lists:
  required_options: --fail
commands:
  docker, filesystem, git, github, gitlab: scan
examples:
  trufflehog git file://. --fail: [{effect: scan, finds: secrets, blocks: true}, {effect: check}]
