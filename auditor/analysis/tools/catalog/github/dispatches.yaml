# Actions that start a workflow, which can be in another repository
actions:
  aurelien-baudet/workflow-dispatch, benc-uk/workflow-dispatch, the-actions-org/workflow-dispatch: {hook: delegating.dispatch}
  codex-/return-dispatch, peter-evans/repository-dispatch: {hook: delegating.dispatch}
  convictional/trigger-workflow-and-wait: {hook: delegating.dispatch, disabled_by: trigger_workflow=false}
  lidofinance/dispatch-workflow: {hook: delegating.dispatch_by_variables}
action_examples:
  - uses: peter-evans/repository-dispatch@v4
    with: {repository: my-org/deployments, event-type: deploy, token: "${{ secrets.SHOP_KEY }}"}
    effects: {dispatches: [{repository: my-org/deployments, event: repository_dispatch, name: deploy}]}
  - uses: benc-uk/workflow-dispatch@v1
    with: &dispatch {workflow: deploy.yml, repo: my-org/deployments, token: "${{ secrets.SHOP_KEY }}"}
    effects: &dispatched {dispatches: [{repository: my-org/deployments, event: workflow_dispatch, name: deploy.yml}]}
  - {uses: aurelien-baudet/workflow-dispatch@v2, with: *dispatch, effects: *dispatched}
  - {uses: the-actions-org/workflow-dispatch@v4, with: *dispatch, effects: *dispatched}
  - uses: convictional/trigger-workflow-and-wait@v1.6.5
    with: {owner: my-org, repo: deployments, workflow_file_name: deploy.yml, github_token: "${{ secrets.SHOP_KEY }}"}
    effects: *dispatched
  - uses: codex-/return-dispatch@v2
    with: {owner: my-org, repo: deployments, workflow: deploy.yml, ref: main, token: "${{ secrets.SHOP_KEY }}"}
    effects: *dispatched
  - uses: lidofinance/dispatch-workflow@v1
    env:
      APP_ID: "1"
      APP_PRIVATE_KEY: "${{ secrets.SHOP_KEY }}"
      TARGET_REPO: my-org/deployments
      TARGET_WORKFLOW: deploy.yml
    effects: *dispatched
  - uses: convictional/trigger-workflow-and-wait@v1.6.5
    with: {repo: deployments, workflow_file_name: deploy.yml, trigger_workflow: false}
    effects: {}
