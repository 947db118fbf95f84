# Inputs that change what a known action does. Take them from the `action.yml` and the source of the action. All names are
# in lower case, except those of environment variables (`env.NAME`). Keep the actions sorted.
#
# renamed:           other name of an input -> the name that the function of the action reads
# disabled_by:       input -> the values with which the action does not have its effect
# ignores_failures:  input -> the values with which the step succeeds after findings or errors
# folder:            the input with the working directory
# before, after:     inputs with shell scripts that run before and after the effect, also if it is disabled
#
# A value matches one word of the input. `*` matches any text, also `false`.

anchore/scan-action: {renamed: {image-reference: image}}
anothrnick/github-tag-action: {disabled_by: {env.DRY_RUN: [true]}}
aquasecurity/tfsec-action: {ignores_failures: {soft_fail: ["*"]}}
aquasecurity/trivy-action: {renamed: {security-checks: scanners}}
azure/static-web-apps-deploy: {disabled_by: {action: [close]}}
bcgov/action-builder-ghcr: {renamed: {build_args: build-args, tag: tags}}
bcgov/action-test-and-analyse: {folder: dir}
bcgov/action-test-and-analyse-java: {folder: dir}
chainguard-dev/actions/git-tag: {disabled_by: {dry_run: [true]}}
changesets/action:
  renamed: {publish: publish-script, creategithubreleases: create-github-releases}
  folder: cwd
changesets/action/publish: {renamed: {script: publish-script}, folder: cwd}
cloudflare/wrangler-action:
  disabled_by: {publish: [false]}
  folder: workingdirectory
  before: [precommands]
  after: [postcommands]
convictional/trigger-workflow-and-wait: {disabled_by: {trigger_workflow: [false]}}
cycjimmy/semantic-release-action: {disabled_by: {dry_run: [true]}}
cypress-io/github-action: {disabled_by: {runtests: [false]}, folder: working-directory, before: [build]}
devcontainers/ci: {after: [runcmd]}
digitalocean/action-doctl: {disabled_by: {no_auth: [true]}}
docker/bake-action: {disabled_by: {call: [check, outline, targets]}}
docker/build-push-action: {disabled_by: {call: [check, outline, targets]}, renamed: {build_args: build-args}}
endbug/add-and-commit: {disabled_by: {dry_run: [true]}}
engineerd/setup-kind: {disabled_by: {skipclustercreation: [true]}}
erzz/dockle-action: {ignores_failures: {exit-code: [0]}}
github/super-linter: &super-linter {ignores_failures: {env.DISABLE_ERRORS: [true]}}
github/super-linter/slim: *super-linter
golang/govulncheck-action: {folder: work-dir}
golangci/golangci-lint-action: {disabled_by: {install-only: [true]}, folder: working-directory}
google-github-actions/release-please-action: &release-please
  disabled_by: {skip-github-release: [true], command: [release-pr, manifest-pr]}
googleapis/release-please-action: *release-please
googlecloudplatform/release-please-action: *release-please
goreleaser/goreleaser-action: {disabled_by: {install-only: [true]}, folder: workdir}
gradle/actions/setup-gradle: {folder: build-root-directory}
gradle/gradle-build-action: {folder: build-root-directory}
helm/chart-releaser-action: {disabled_by: {install_only: ["*"]}}
helm/kind-action: {disabled_by: {install_only: [true]}}
helmfile/helmfile-action: {folder: helmfile-workdirectory}
j178/prek-action:
  renamed: {extra_args: extra-args}
  disabled_by: {install-only: [true], extra-args: [--help, --version]}
jamesives/github-pages-deploy-action: {disabled_by: {dry-run: [true]}}
js-devtools/npm-publish: {disabled_by: {dry-run: [true]}}
mathieudutour/github-tag-action: {disabled_by: {dry_run: [true]}}
medyagh/setup-minikube: {disabled_by: {start: [false]}}
nais/docker-build-push: {renamed: {build_args: build-args}}
nick-fields/retry: &retry {ignores_failures: {continue_on_error: [true]}}
nick-invision/retry: *retry
nolar/setup-k3d-k3s: {disabled_by: {skip-creation: [true]}}
pre-commit/action: {disabled_by: {extra_args: [--help]}}
psf/black: {renamed: {black_args: options}}
pypa/gh-action-pip-audit: {ignores_failures: {internal-be-careful-allow-failure: [true]}}
pypa/gh-action-pypi-publish: {renamed: {repository_url: repository-url}}
python-semantic-release/python-semantic-release: {disabled_by: {no_operation_mode: [true]}}
redhat-actions/buildah-build: {renamed: {tag: tags}}
redhat-actions/push-to-registry: {renamed: {tag: tags}}
release-drafter/release-drafter: {disabled_by: {dry-run: [true], disable-releaser: [true]}}
samkirkland/ftp-deploy-action:
  renamed: {ftp-server: server, ftp-password: password}
  disabled_by: {dry-run: [true]}
slsa-framework/slsa-github-generator/.github/workflows/generator_container_slsa3.yml:
  ignores_failures: {continue-on-error: [true]}
stefanzweifel/git-auto-commit-action:
  before: [before_add_hook, after_add_hook, before_commit_hook, after_commit_hook, before_tag_hook, after_tag_hook, before_push_hook]
  after: [after_push_hook]
super-linter/super-linter: *super-linter
super-linter/super-linter/slim: *super-linter
useblacksmith/build-push-action: {disabled_by: {setup-only: [true]}}
