# Actions that open, approve or merge pull requests
actions:
  peter-evans/create-pull-request: {hook: delegating.propose_change, traits: [opens_pull_request]}
  korthout/backport-action, repo-sync/pull-request: {traits: [opens_pull_request]}
  renovatebot/github-action: {effect: none, traits: [opens_pull_request]}
  hmarr/auto-approve-action, juliangruber/approve-pull-request-action: {hook: delegating.approve, traits: [approves]}
  andrewmusgrave/automatic-pull-request-review, cognitedata/auto-approve-dependabot-action: {traits: [approves]}
  ahmadnassri/action-dependabot-auto-merge, fastify/github-action-merge-dependabot, ridedott/merge-me-action:
    {traits: [approves, enables_auto_merge, updates_dependencies]}
  alexwilson/enable-github-automerge-action, reitermarkus/automerge: {traits: [enables_auto_merge]}
  peter-evans/enable-pull-request-automerge: {effect: none, traits: [enables_auto_merge]}
  juliangruber/merge-pull-request-action, pascalgn/automerge-action: {traits: [merges]}
action_examples:
  - {uses: hmarr/auto-approve-action@v4, when: pull_request, effects: {merges: [{how: approval}]}}
  - uses: juliangruber/approve-pull-request-action@v2
    with: {github-token: "${{ secrets.SHOP_KEY }}", number: 1}
    effects: {merges: [{how: approval}]}
  - uses: peter-evans/create-pull-request@v8
    with: {path: gitops, token: "${{ secrets.SHOP_KEY }}"}
    before:
      - {uses: actions/checkout@v7, with: {repository: my-org/gitops, path: gitops, token: "${{ secrets.SHOP_KEY }}"}}
      - {run: "yq -i '.image.tag = \"v1.4.0\"' gitops/prod/values.yaml"}
    effects:
      touches:
        - verb: deploy
          environment: prod
          credential: SHOP_KEY
          images: [tag]
          commits: [pull request my-org/gitops prod/values.yaml]
