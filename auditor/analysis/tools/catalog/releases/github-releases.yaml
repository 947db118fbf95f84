# Actions that create a release on GitHub. A draft creates no tag.
actions:
  actions/create-release, ncipollo/release-action, softprops/action-gh-release:
    {hook: releasing.create_release, disabled_by: draft=true}
  release-drafter/release-drafter:
    - {when: with publish=true, hook: releasing.create_release, disabled_by: dry-run=true disable-releaser=true}
    - {effect: none}
  release-drafter/release-drafter/autolabeler: none
action_examples:
  - uses: softprops/action-gh-release@v2
    with: {tag_name: v1.4.0, target_commitish: "${{ github.sha }}"}
    effects: {tag_creations: [{what: release}]}
  - uses: softprops/action-gh-release@v2
    with: {tag_name: v1.4.0}
    effects: {tag_creations: [{what: release, revision: null}]}
  - uses: ncipollo/release-action@v1
    with: {tag: v1.4.0, commit: "${{ github.sha }}"}
    effects: {tag_creations: [{what: release}]}
  - {uses: ncipollo/release-action@v1, with: {tag: v1.4.0, draft: true}, effects: {}}
  - uses: actions/create-release@v1
    with: {tag_name: v1.4.0, commitish: "${{ github.sha }}"}
    effects: {tag_creations: [{what: release}]}
  - uses: release-drafter/release-drafter@v6
    with: {publish: true}
    effects: {tag_creations: [{what: release, revision: null}]}
  - {uses: release-drafter/release-drafter@v6, effects: {}}
  - {uses: release-drafter/release-drafter@v7, with: {publish: true, dry-run: true}, effects: {}}
  - uses: release-drafter/release-drafter@v7
    with: {publish: "${{ vars.CHOICE }}", commitish: "${{ github.sha }}"}
    effects: {tag_creations: [{what: release}]}
