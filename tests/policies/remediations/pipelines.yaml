pipelines.failure_notified:
  - {paste: 1, trap: gocdnext/11-64-opted-out, file: .gocdnext/prod.yaml}
pipelines.honoured_keys:
  - {paste: 1, trap: gocdnext/11-15-flag-not-honoured, file: auditor.yaml, replace: {"0.93": documented}}
pipelines.main_green_before_tag:
  - {paste: 1, trap: gocdnext/11-06-no-check, file: .gocdnext/release.yaml}
  - {paste: fix, trap: gocdnext/11-06-cancelled-counts, file: .gocdnext/release.yaml}
  - {paste: fix, trap: gocdnext/shape-two-services-other-main, file: .gocdnext/billing-release.yaml}
pipelines.main_never_releases:
  - {paste: 1, trap: gocdnext/11-04-release-tag, file: .gocdnext/main.yaml}
  - {paste: fix, trap: gocdnext/11-04-latest, file: .gocdnext/main.yaml}
pipelines.pr_never_publishes:
  - {paste: 1, trap: gocdnext/11-02-push-default, file: .gocdnext/pr.yaml}
  - {paste: fix, trap: gocdnext/11-02-push-true, file: .gocdnext/pr.yaml}
pipelines.pr_validates:
  - {paste: 1, trap: gocdnext/11-03-no-lint, file: .gocdnext/pr.yaml}
  - {paste: fix, trap: gocdnext/11-03-no-lint, file: .gocdnext/pr.yaml}
  - {paste: fix, trap: gocdnext/11-03-no-secret-scan, file: .gocdnext/pr.yaml}
  - {paste: fix, trap: gocdnext/11-03-vulnerability-scan-exit-code, file: .gocdnext/pr.yaml}
  - {paste: fix, trap: gocdnext/11-03-no-tests, file: .gocdnext/pr.yaml}
  - {paste: fix, trap: gocdnext/11-03-no-build, file: .gocdnext/pr.yaml}
pipelines.production_manual_only:
  - {paste: 1, trap: gocdnext/11-09-tag, file: .gocdnext/prod.yaml}
  - {paste: fix, trap: gocdnext/11-09-no-when, file: .gocdnext/prod.yaml}
pipelines.roles:
  - {paste: 1, trap: gocdnext/11-01-no-pr, file: .gocdnext/pr.yaml}
  - {paste: fix, trap: gocdnext/11-01-no-pr, file: .gocdnext/pr.yaml}
  - {paste: fix, trap: gocdnext/11-01-no-main, file: .gocdnext/main.yaml}
  - {paste: fix, trap: gocdnext/11-01-no-prod, file: .gocdnext/prod.yaml}
pipelines.scan_before_publish:
  - paste: 1
    trap: gocdnext/11-47-build-publishes-the-release-tag
    file: .gocdnext/release.yaml
    without: ' --tag "ghcr.io/my-org/my-app:\$\{TAG\}"'    # its build is a script,
    replace: {'with: {tags: "pre-${TAG}"}': "stage: build"}    # which has no plugin's inputs
pipelines.scan_blocks:
  - {paste: 1, trap: gocdnext/11-47-scan-of-a-tag, file: .gocdnext/release.yaml}
  - {paste: fix, trap: gocdnext/11-47-exit-code, file: .gocdnext/release.yaml}
  - {paste: fix, trap: gocdnext/11-47-critical-only, file: .gocdnext/release.yaml}
