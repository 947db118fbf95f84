# yq
actions:
  mikefarah/yq: {script: cmd}
action_examples:
  - uses: mikefarah/yq@v4
    with: {cmd: "yq -i '.image.tag = \"v1.4.0\"' gitops/prod/values.yaml"}
    before: [{uses: actions/checkout@v7, with: {repository: my-org/gitops, path: gitops, token: "${{ secrets.SHOP_KEY }}"}}]
    after: [{run: "cd gitops && git commit -am release && git push"}]
    effects:
      touches:
        - verb: deploy
          environment: prod
          credential: SHOP_KEY
          images: [tag]
          commits: [push my-org/gitops prod/values.yaml]
