# Plugins of gocdnext, according to the manifests and entry points of version 0.93.0, and the changelog up to 0.131
#
# The `lists` of the last row are the manifest of a plugin:
# - `inputs`: `*` marks required ones, and `=` a default.
# - `outputs`: the variables that it writes. `any` if it runs commands of the repository, which can write all outputs.
# - `documented_inputs`, `documented_outputs`: those that the documentation describes, but that version 0.93 does not have.
# - `newer_inputs`: those that were added after 0.93.
plugins:
  ai-review:
    effect: none
    lists:
      category: quality
      inputs: provider* model base-ref=origin/main head-ref=HEAD mode=console pr-number repo scm-provider=github
        system-prompt temperature=0 max-tokens=4096 max-diff-bytes=50000 diff-exclude severity-threshold=warning
        fail-on-error=false
  android:
    tool: gradle
    hook: checking.build_tool
    lists:
      category: build
      inputs: command* working-dir=. jdk=17 sdk-components gradle-opts build-cache parallel configuration-cache
        console=plain daemon=false args keystore keystore-password key-alias key-password sign-paths zipalign=true
      outputs: any
  ansible:
    hook: deploying.remote
    lists:
      category: deploy
      inputs: playbook* inventory extra-vars tags limit ssh-user ssh-private-key become-password vault-password
        check=false
  app-store-connect:
    hook: deploying.app
    lists:
      category: deploy
      inputs: app-id* ipa* api-key-id* api-issuer-id* api-key* track=upload beta-groups release-notes language=en-US
        platform=IOS wait-timeout=1800 working-dir
  argocd:
    hook: deploying.argocd
    lists:
      category: deploy
      inputs: server* auth_token* command* insecure=false ca_cert grpc_web=false plugin_env
  artifactory:
    - {when: with action=download, effect: none}
    - effect: upload
      name: "{repository}"
      lists:
        category: registry
        inputs: action* url* repository* group-id* artifact-id* extension=jar classifier version dest=. file
          upload-version token username password
  aws-cli:
    tool: aws
    hook: deploying.cloud
    lists:
      category: deploy
      inputs: command* region profile working-dir=.
  buf:
    hook: checking.build_tool
    lists:
      category: lint
      inputs: command* working-dir=.
  buildx:
    hook: images.build
    lists:
      category: container
      inputs: image* tags=latest platforms=linux/amd64,linux/arm64 dockerfile=Dockerfile context=. build-args
        push=true registry username password cache cache-to cache-from mirror mirror-username mirror-password
      newer_inputs: compression=gzip
      documented_outputs: IMAGE_DIGEST
  check-pipeline-run:
    hook: releasing.run_check
    lists:
      category: release
      inputs: api-url* api-token* project* pipeline* tag revision expected-status=success max-age=7d poll-attempts=1
        poll-interval=30 runs-limit=100 output=.gocdnext/preflight.env
      outputs: RUN_ID RUN_URL REVISION COUNTER FINISHED_AT
      documented_inputs: require-digest-match=false
      documented_outputs: IMAGE_DIGEST
  cloudflare-pages:
    hook: deploying.site
    lists:
      category: deploy
      inputs: dir* project-name* branch working-dir=.
  codecov:
    effect: none
    lists:
      category: quality
      inputs: token* file flags working-dir=. slug url
  cosign:
    hook: security.cosign
    lists:
      category: security
      inputs: image* action=sign key key-content key-password cert-identity cert-oidc-issuer registry username
        password predicate predicate-type
  coveralls:
    effect: none
    lists:
      category: quality
      inputs: token* file=coverage/lcov.info format=lcov working-dir=. parallel=false finalise=false base-url
  crates-publish:
    - {when: with dry-run=true, effect: none}
    - effect: upload
      lists:
        category: registry
        inputs: dir=. dry-run=false allow-dirty=false working-dir=.
  deploy-marker:
    effect: none
    lists:
      category: notifications
      inputs: provider* title text tags grafana-url api-base working-dir=.
  discord:
    effect: none
    lists:
      category: notifications
      inputs: webhook* content username avatar tts=false
  docker:
    hook: images.build
    lists:
      category: container
      inputs: image* tags=latest dockerfile=Dockerfile context=. build-args push=true registry username password
  docker-push:
    hook: images.push
    lists:
      category: container
      inputs: source* target* tags=latest pull=false registry username password
  dotnet:
    hook: checking.build_tool
    lists:
      category: build
      inputs: command* working-dir=. sdk
      outputs: any
  email:
    effect: none
    lists:
      category: notifications
      inputs: host* port=587 username password tls=starttls from* to* cc subject* body* format=plain
  firebase-app-distribution:
    hook: deploying.app
    lists:
      category: deploy
      inputs: app-id* artifact* service-account-json* groups testers release-notes
  flyway:
    hook: deploying.migrate
    lists:
      category: deploy
      inputs: command* locations=filesystem:./migrations working-dir=. lock-timeout=5s statement-timeout=15min
        init-sql
  gcloud:
    hook: deploying.cloud
    lists:
      category: deploy
      inputs: command* project credentials-json working-dir=.
  gh-pages:
    hook: deploying.site
    lists:
      category: deploy
      inputs: dir* branch=gh-pages remote-url cname commit-message working-dir=.
  github-release:
    hook: releasing.release
    lists:
      category: release
      inputs: tag* repo title notes generate-notes=true draft=false prerelease=false assets token*
  gitleaks:
    hook: security.gitleaks
    lists:
      category: security
      inputs: path=. config format=json report scan-mode=dir exit-code=1 verbose=true redact=75 allowlist-paths
  go:
    hook: checking.build_tool
    lists:
      category: build
      inputs: command* working-dir=. cgo toolchain=auto
      outputs: any
  golangci-lint:
    hook: checking.golangci
    lists:
      category: lint
      inputs: args=./... working-dir=. timeout=5m
  google-play:
    hook: deploying.app
    lists:
      category: deploy
      inputs: package-name* artifact* track* service-account-json* status=completed rollout release-notes
        language=en-US mapping
  goose:
    hook: deploying.migrate
    lists:
      category: deploy
      inputs: command* dir=./migrations driver=postgres working-dir=.
  gradle:
    hook: checking.build_tool
    lists:
      category: build
      inputs: command* working-dir=. gradle-opts daemon=false build-cache parallel configuration-cache console=plain
        args jdk=21
      outputs: any
  gravitee:
    hook: deploying.site
    lists:
      category: deploy
      inputs: api_name* url* token* path=. values_file=api.yml envsubst_vars config_secrets defaults template
        mode=merge deploy=true lint=true manage_plans_on_update=false method_policy=warn auth_policy=off
        auth_policies=oauth2,jwt,api-key org=DEFAULT env=DEFAULT ssl_verify=true ca_bundle config_token
  helm:
    hook: deploying.helm
    lists:
      category: deploy
      inputs: command* kubeconfig namespace working-dir=.
  helm-push:
    effect: upload_chart
    name: "{oci-repo|repo-url}"
    lists:
      category: registry
      inputs: chart-dir=. version app-version backend=oci oci-repo repo-url username password
  image-copy:
    hook: images.copy
    lists:
      category: release
      inputs: source* target* extra-tags backend=crane username password source-username source-password
        output=.gocdnext/image-copy.env
      outputs: PROMOTED_DIGEST SOURCE TARGET BACKEND
  kaniko:
    hook: images.build
    lists:
      category: container
      inputs: image* dockerfile=Dockerfile context=. build-args cache=false registry username password push=true
  kubectl:
    hook: deploying.kubectl
    lists:
      category: deploy
      inputs: command* kubeconfig namespace
      newer_inputs: continue_on_error=false
  kustomize:
    hook: deploying.kustomize
    lists:
      category: deploy
      inputs: path* action=apply images envsubst wait=false wait_timeout=120s ensure_namespace=false namespace
        server_side=false enable_helm=false prune=false prune_label kubeconfig extra_args
  lighthouse-ci:
    effect: none
    lists:
      category: quality
      inputs: urls config number-of-runs=3 upload-target=temporary-public-storage upload-server-base-url upload-token
        assertions=on
  liquibase:
    hook: deploying.migrate
    lists:
      category: deploy
      inputs: command* changelog-file=db/changelog/db.changelog-master.yaml working-dir=.
  matrix:
    effect: none
    lists:
      category: notifications
      inputs: homeserver* token* room-id* body html msgtype=m.text
  maven:
    tool: mvn
    hook: checking.build_tool
    lists:
      category: build
      inputs: command* working-dir=. settings nexus-url nexus-username nexus-password snapshot-repo-id=snapshots
        release-repo-id=releases maven-opts parallel build-cache color=true jdk=21
      outputs: any
  maven-central-publish:
    effect: upload
    lists:
      category: registry
      inputs: bundle* publishing-type=AUTOMATIC wait=true working-dir=.
  netlify:
    hook: deploying.site
    lists:
      category: deploy
      inputs: dir* site-id prod=false alias working-dir=.
  nexus:
    - {when: with action=download, effect: none}
    - effect: upload
      name: "{repository}"
      lists:
        category: registry
        inputs: action* url* repository* group-id* artifact-id* extension=jar classifier version dest=. file
          upload-version username password
  node:
    hook: checking.shell_command
    lists:
      category: build
      inputs: command working-dir=. manager=auto install=true frozen=true prod=false
      newer_inputs: node-version
      outputs: any
  npm-publish:
    - {when: with dry-run=true, effect: none}
    - effect: upload
      name: "{registry}"
      lists:
        category: registry
        inputs: dir=. tag access registry=https://registry.npmjs.org auth=auto username password if-exists=fail
          dry-run=false working-dir=.
  nuclei:
    hook: security.nuclei
    lists:
      category: security
      inputs: target* severity=critical,high,medium fail-on=critical,high exit-code=1 spec spec-format=openapi tags
        templates ready-timeout=60 health-path rate-limit=50 concurrency timeout=10 interactsh=false interactsh-server
        output=nuclei.sarif
  osv-scanner:
    hook: security.osv
    lists:
      category: security
      inputs: dir=. format=sarif report-file fail-on=any fail-on-no-sources=false config working-dir=.
  php:
    hook: checking.shell_command
    lists:
      category: build
      inputs: command* working-dir=. no-install=false
      outputs: any
  playwright:
    hook: checking.playwright
    lists:
      category: quality
      inputs: working-dir=. command=test config project grep shard reporter extra-args install-deps=true
  pr-comment:
    effect: none
    lists:
      category: notifications
      inputs: body body-file marker mode=upsert provider=auto api-base dry-run=false
  pypi-publish:
    - {when: with check-only=true, effect: none}
    - effect: upload
      name: "{repository-url}"
      lists:
        category: registry
        inputs: dist-dir=dist repository-url skip-existing=false check-only=false working-dir=.
  python:
    hook: checking.shell_command
    lists:
      category: build
      inputs: command* working-dir=. manager=auto requirements extras all-extras=false no-install=false
      outputs: any
  release-notes:
    effect: none
    lists:
      category: release
      inputs: from to=HEAD output=RELEASE_NOTES.md format=plain heading
  release-pr:
    effect: none
    lists:
      category: release
      inputs: version* token* repo base=main version_file=VERSION notes_file label=release title
        branch_prefix=release/ tag_prefix=v
      outputs: pr_url version release_tag
  ruby:
    hook: checking.shell_command
    lists:
      category: build
      inputs: command* working-dir=. no-install=false
      outputs: any
  rust:
    tool: cargo
    hook: checking.build_tool
    lists:
      category: build
      inputs: command* working-dir=. toolchain=stable rustflags
      outputs: any
  s3:
    effect: none
    lists:
      category: registry
      inputs: action* bucket* key* region endpoint-url file dest acl content-type
  semgrep:
    hook: security.semgrep
    lists:
      category: security
      inputs: config=p/default fail-on=error report-file=semgrep.sarif baseline-commit paths=. working-dir=.
  semver-bump:
    hook: releasing.bump
    lists:
      category: release
      inputs: prefix=v initial=0.1.0 pre-release force-kind prior-tag output=.gocdnext/semver.env
      outputs: NEXT CURRENT KIND PREV_SHA
  sentry-release:
    effect: none
    lists:
      category: notifications
      inputs: version org project set-commits=true sourcemaps finalize=true environment working-dir=.
  slack:
    effect: none
    lists:
      category: notifications
      inputs: webhook* channel template
  sonar:
    hook: checking.sonar
    lists:
      category: quality
      inputs: token host-url=https://sonarcloud.io organization project-key* project-name project-version mode=auto
        working-dir=. sources tests branch pull-request-key pull-request-branch pull-request-base
        wait-for-quality-gate=false quality-gate-timeout=300 extra-props
  ssh:
    hook: deploying.remote
    lists:
      category: deploy
      inputs: host* user* port=22 key password known_hosts host_key host_key_check=yes upload target "rsync_opts=-az
        --delete" script working-dir=.
  tag:
    hook: releasing.tag
    lists:
      category: release
      inputs: name* message revision=HEAD remote=origin username token* force=false
  teams:
    effect: none
    lists:
      category: notifications
      inputs: webhook* title message theme-color payload-file
  terraform:
    hook: deploying.cloud
    lists:
      category: deploy
      inputs: command* working-dir=. version=latest var-file
  trivy:
    hook: security.trivy
    lists:
      category: security
      inputs: scan-type=fs target skip-db-update=false severity=HIGH,CRITICAL exit-code=1 ignore-unfixed=true
        skip-dirs format=table username password output
  vercel:
    hook: deploying.site
    lists:
      category: deploy
      inputs: prod=false prebuilt=false working-dir=.
