# Hooks for https://pre-commit.com: docs/guides/pull-requests.md shows how to use them.
- id: auditor-check
  name: auditor check
  description: Report the regressions of a change.
  entry: auditor check --offline --allow-unknown * # only the check of the pull request can read the settings
  language: python
  language_version: python3.15
  additional_dependencies: ["helm-python-sdk==0.2.2"] # renders charts
  verbose: true # also a check that passes names the files that it cannot evaluate
  pass_filenames: false
  always_run: true
  require_serial: true
  stages: [pre-commit, pre-push, manual]
