# Changesets
actions:
  changesets/action:
    hook: releasing.run_changesets
    renamed: {publish: publish-script, creategithubreleases: create-github-releases}
    folder: cwd
    traits: [opens_pull_request]
  changesets/action/publish: {hook: releasing.publish_packages, renamed: {script: publish-script}, folder: cwd}
  changesets/action/pack, changesets/action/select-mode, changesets/action/version: none
  changesets/action/pr-comment, changesets/action/pr-status: none
action_examples:
  - uses: changesets/action@v1
    with: {publish: npm run release}
    effects: &packages-released {tag_creations: [{what: release}], uploads: [{what: package}]}
  - {uses: changesets/action@v1, effects: {}}
  - {uses: changesets/action@v2, with: {publish-script: pnpm changeset publish}, effects: *packages-released}
  - {uses: changesets/action@v2, with: {publish-script: npx changeset tag}, effects: {tag_creations: [{what: release}]}}
  - {uses: changesets/action/publish@v2, effects: *packages-released}
  - uses: changesets/action/publish@v2
    with: {create-github-releases: false}
    effects: {uploads: [{what: package}], tag_creations: [{what: tag}]}
