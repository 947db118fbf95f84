# Actions that commit and push
actions:
  actions-js/push, ad-m/github-push-action: {hook: delegating.commit_and_push, traits: [commits, pushes_only]}
  creyd/prettier_action, devops-infra/action-commit-push, planetscale/ghcommit-action: {traits: [commits]}
  endbug/add-and-commit: {hook: delegating.commit_and_push, disabled_by: dry_run=true, traits: [commits]}
  fjogeleit/yaml-update-action: {hook: delegating.update_yaml, traits: [commits]}
  stefanzweifel/git-auto-commit-action:
    hook: delegating.commit_and_push
    script:
      before_add_hook after_add_hook before_commit_hook after_commit_hook before_tag_hook after_tag_hook before_push_hook
    script_after: after_push_hook
    traits: [commits, repository_is_folder]
  autofix-ci/action: {effect: none, lists: {app: autofix-ci}}
action_examples:
  - uses: fjogeleit/yaml-update-action@main
    with:
      workDir: gitops
      repository: my-org/gitops
      branch: main
      valueFile: prod/values.yaml
      propertyPath: image.tag
      value: v1.4.0
      token: "${{ secrets.SHOP_KEY }}"
    before: [{uses: actions/checkout@v7, with: {repository: my-org/gitops, path: gitops, token: "${{ secrets.SHOP_KEY }}"}}]
    effects: &gitops-push
      touches:
        - verb: deploy
          environment: prod
          credential: SHOP_KEY
          images: [tag]
          commits: [push my-org/gitops prod/values.yaml]
  - uses: stefanzweifel/git-auto-commit-action@v7
    with: {repository: gitops}
    before:
      - {uses: actions/checkout@v7, with: {repository: my-org/gitops, path: gitops, token: "${{ secrets.SHOP_KEY }}"}}
      - {run: "yq -i '.image.tag = \"v1.4.0\"' gitops/prod/values.yaml"}
    effects: *gitops-push
  - uses: stefanzweifel/git-auto-commit-action@v7
    with: {tagging_message: v1.4.0}
    effects: {tag_creations: [{what: tag}]}
  - uses: EndBug/add-and-commit@v9
    with: {cwd: gitops}
    before:
      - {uses: actions/checkout@v7, with: {repository: my-org/gitops, path: gitops, token: "${{ secrets.SHOP_KEY }}"}}
      - {run: "yq -i '.image.tag = \"v1.4.0\"' gitops/prod/values.yaml"}
    effects: *gitops-push
  - uses: EndBug/add-and-commit@v9
    with: {cwd: gitops, push: false}
    before:
      - {uses: actions/checkout@v7, with: {repository: my-org/gitops, path: gitops, token: "${{ secrets.SHOP_KEY }}"}}
      - {run: "yq -i '.image.tag = \"v1.4.0\"' gitops/prod/values.yaml"}
    effects: {}
  - uses: ad-m/github-push-action@v1
    with: {directory: gitops, repository: my-org/gitops, github_token: "${{ secrets.SHOP_KEY }}"}
    before:
      - {uses: actions/checkout@v7, with: {repository: my-org/gitops, path: gitops, token: "${{ secrets.SHOP_KEY }}"}}
      - {run: "yq -i '.image.tag = \"v1.4.0\"' gitops/prod/values.yaml"}
      - {run: git -C gitops commit -am release}
    effects: *gitops-push
  - uses: actions-js/push@v1
    with: {directory: gitops, repository: my-org/gitops, github_token: "${{ secrets.SHOP_KEY }}"}
    before:
      - {uses: actions/checkout@v7, with: {repository: my-org/gitops, path: gitops, token: "${{ secrets.SHOP_KEY }}"}}
      - {run: "yq -i '.image.tag = \"v1.4.0\"' gitops/prod/values.yaml"}
    effects: *gitops-push
  - uses: ad-m/github-push-action@v1
    with: {tags: true}
    before: [{run: git tag v1.4.0}]
    effects: {tag_creations: [{what: tag}]}
  - uses: EndBug/add-and-commit@v10
    with: {cwd: gitops, dry_run: true}
    before:
      - {uses: actions/checkout@v7, with: {repository: my-org/gitops, path: gitops, token: "${{ secrets.SHOP_KEY }}"}}
      - {run: "yq -i '.image.tag = \"v1.4.0\"' gitops/prod/values.yaml"}
    effects: {}
  - {uses: EndBug/add-and-commit@v10, with: {tag: v1.4.0, push: false}, effects: {}}
  - uses: stefanzweifel/git-auto-commit-action@v7
    with: {repository: gitops, tag_name: v1.4.0, create_git_tag_only: true}
    before:
      - {uses: actions/checkout@v7, with: {repository: my-org/gitops, path: gitops, token: "${{ secrets.SHOP_KEY }}"}}
      - {run: "yq -i '.image.tag = \"v1.4.0\"' gitops/prod/values.yaml"}
    effects: {tag_creations: [{what: tag}]}
