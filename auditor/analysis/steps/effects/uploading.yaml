# Commands that upload packages. Keep each list sorted.

# Options with which a command uploads nothing.
dry_run_options:
  - "--dry-run"
  - "--dry-run=true"
  - "--no-push"
  - "--skip-publish"
  - "-Dmaven.deploy.skip"
  - "-Dmaven.deploy.skip=true"
  - "-n"
