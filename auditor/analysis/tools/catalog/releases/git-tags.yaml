# Actions that create a Git tag for the next version
actions:
  anothrnick/github-tag-action: {hook: releasing.tag_from_commits, disabled_by: $DRY_RUN=true, traits: [pushes_release]}
  mathieudutour/github-tag-action: {hook: releasing.tag_from_commits, disabled_by: dry_run=true, traits: [pushes_release]}
  chainguard-dev/actions/git-tag: {hook: releasing.tag_from_commits, disabled_by: dry_run=true}
  commitizen-tools/commitizen-action, tripss/conventional-changelog-action: {traits: [pushes_release]}
action_examples:
  - {uses: mathieudutour/github-tag-action@v6.2, effects: {tag_creations: [{what: tag}]}}
  - {uses: mathieudutour/github-tag-action@v6.2, with: {dry_run: true}, effects: {}}
  - {uses: anothrNick/github-tag-action@v1, effects: {tag_creations: [{what: tag}]}}
  - {uses: chainguard-dev/actions/git-tag@main, effects: {tag_creations: [{what: tag}]}}
  - {uses: anothrNick/github-tag-action@v1, env: {DRY_RUN: true}, effects: {}}
  # It has no inputs.
  - {uses: anothrNick/github-tag-action@v1, with: {dry_run: true}, effects: {tag_creations: [{what: tag}]}}
