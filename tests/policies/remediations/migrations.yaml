migrations.before_deploy:
  - {paste: 1, trap: migrations/40-same-stage, file: .gocdnext/prod.yaml, at: [jobs]}
  - {paste: fix, trap: migrations/40-same-stage, file: .gocdnext/prod.yaml, at: [jobs]}
migrations.contract_documented:
  - {paste: 1, trap: migrations/44-missing, file: docs/db-migrations.md}
migrations.destructive_gate:
  - {paste: 1, trap: migrations/43-two-votes, file: .gocdnext/prod.yaml, at: [jobs, approve-prod]}
migrations.environment_declared:
  - {paste: 1, trap: migrations/41-no-environment, file: .gocdnext/prod.yaml, at: [jobs]}
  - {paste: fix, trap: migrations/41-environment-of-another-case, file: .gocdnext/prod.yaml, at: [jobs]}
migrations.expand_contract:
  - {paste: 1, trap: migrations/31-undeclared-drop, file: migrations/006_drop_mail.sql, at: '^ALTER TABLE .*$'}
migrations.forward_only:
  - {paste: 1, trap: migrations/38-plugin-reset, file: .gocdnext/prod.yaml, at: [jobs]}
migrations.lock_friendly:
  - {paste: 1, trap: migrations/45-index-on-a-table-in-use, file: migrations/007_more.sql, at: '^CREATE .*$'}
migrations.lock_timeouts:
  - {paste: 1, trap: migrations/42-in-a-file, file: migrations/007_more.sql, at: '^SET .*$'}
