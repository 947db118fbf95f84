# Liquibase
programs: [liquibase]
lists:
  migrating: changelog-sync clear-checksums drop-all dropAll update update-count update-one-changeset
    update-testing-rollback update-to-tag updateCount updateTestingRollback updateToTag
examples:
  liquibase update: {effect: migrate}
