# Tools that determine a version and create its release
programs: [goreleaser, release-it, release-please, semantic-release, standard-version]
hook: git.release_tool
lists:
  version_outputs: tag_name version new_tag new_version new_release_version new_release_git_tag
  # `goreleaser release`
  option_files of release: >-
    .config/goreleaser.yml .config/goreleaser.yaml .goreleaser.yml .goreleaser.yaml goreleaser.yml goreleaser.yaml
  options of release: >-
    --config -f --id --parallelism -p --skip --timeout --release-notes --release-notes-tmpl --release-header
    --release-header-tmpl --release-footer --release-footer-tmpl
actions:
  goreleaser/goreleaser-action: {hook: goreleaser.run_goreleaser, folder: workdir, disabled_by: install-only=true}
  googleapis/release-please-action, google-github-actions/release-please-action:
    hook: releasing.release_from_commits
    disabled_by: &without-release skip-github-release=true command=release-pr command=manifest-pr
    traits: [opens_pull_request]
  googlecloudplatform/release-please-action: {hook: releasing.release_from_commits, disabled_by: *without-release}
  cycjimmy/semantic-release-action:
    {hook: releasing.run_semantic_release, disabled_by: dry_run=true, traits: [pushes_release]}
  python-semantic-release/python-semantic-release:
    {hook: releasing.release_from_commits, disabled_by: no_operation_mode=true, traits: [pushes_release]}
  release-plz/action: {traits: [opens_pull_request]}
examples:
  npx semantic-release --dry-run: {effect: none}
action_examples:
  - {uses: googleapis/release-please-action@v4, effects: {tag_creations: [{what: release}]}}
  - {uses: GoogleCloudPlatform/release-please-action@v3, effects: {tag_creations: [{what: release}]}}
  - {uses: GoogleCloudPlatform/release-please-action@v3, with: {command: release-pr}, effects: {}}
  - {uses: googleapis/release-please-action@v4, with: {skip-github-release: true}, effects: {}}
  - uses: google-github-actions/release-please-action@v3
    with: {release-type: node}
    effects: {tag_creations: [{what: release}]}
  - {uses: cycjimmy/semantic-release-action@v6, effects: {tag_creations: [{what: release}]}}
  - {uses: cycjimmy/semantic-release-action@v6, with: {dry_run: true}, effects: {}}
  - {uses: python-semantic-release/python-semantic-release@v10, effects: {tag_creations: [{what: release}]}}
  - {uses: python-semantic-release/python-semantic-release@v10, with: {no_operation_mode: true}, effects: {}}
  # Not recorded: the check `build`.
  - uses: goreleaser/goreleaser-action@v7
    when: {push: {tags: [v*]}}
    with: {args: release --clean}
    files: {.goreleaser.yaml: "dockers: [{image_templates: ['ghcr.io/my-org/shop:v1.4.0']}]\n"}
    effects: &images-released
      tag_creations: [{what: release}]
      builds: [{image: ghcr.io/my-org/shop, tags: [v1.4.0], pushes: true}]
      publishes: [{image: ghcr.io/my-org/shop, tag: v1.4.0, by: build}]
  - uses: goreleaser/goreleaser-action@v7
    with: {args: --clean}
    files: &goreleaser-file
      .goreleaser.yaml: "{dist: out, docker_digest: {name_template: images.txt}, dockers: [{image_templates: ['ghcr.io/my-org/shop:v1.4.0']}]}"
    effects: *images-released
  - uses: goreleaser/goreleaser-action@v7
    with: {args: release --skip docker}
    files: *goreleaser-file
    effects: {tag_creations: [{what: release}]}
  - uses: goreleaser/goreleaser-action@v7
    with: {args: "release --skip=sign,publish"}
    files: *goreleaser-file
    effects: {}
  - uses: goreleaser/goreleaser-action@v7
    with: {args: release -f images.yaml}
    files: {images.yaml: "dockers: [{image_templates: ['ghcr.io/my-org/shop:v1.4.0']}]"}
    effects: *images-released
