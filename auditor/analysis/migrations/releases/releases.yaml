# Words in the names of Git tags. Keep each list sorted.

# Words of tags that name a build or deployment by its number, date or commit. Without tags that contain a version,
# these are the releases. The words for production count too.
deployment_words:
  - build
  - builds
  - ci
  - commit
  - deploy
  - deployed
  - deployment
  - deployments
  - deploys
  - image
  - pipeline
  - released
  - rollout
  - sha

# Words of tags that keep a state of the code, without releasing it.
backup_words:
  - archive
  - archived
  - backup
  - before
  - checkpoint
